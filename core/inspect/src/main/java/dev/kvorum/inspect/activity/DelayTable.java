package dev.kvorum.inspect.activity;

import dev.kvorum.api.inspectpb.ClientDelay;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The delays and refusals of each connection. Quiet connections are merged into their client, and quiet clients into
/// one row for each resource.
final class DelayTable {
  private final BoundedTable<Name, DelayFigures> table = new BoundedTable<>(Name::parent, DelayFigures.NONE);

  /// @param client empty for all others
  /// @param connection empty for all others of the client
  record Name(String resource, String client, String connection) {
    Name ofClient() {
      return new Name(resource, client, "");
    }

    Name parent() {
      return connection.isEmpty() ? new Name(resource, "", "") : ofClient();
    }
  }

  /// A client, and the connection of it that weighs most.
  private record Row(Name name, DelayFigures total, DelayFigures ofConnection) {
    Row plus(Row other) {
      Row heavier = other.ofConnection.weight() > ofConnection.weight() ? other : this;
      return new Row(heavier.name, total.plus(other.total), heavier.ofConnection);
    }

    ClientDelay message() {
      return ClientDelay.newBuilder()
          .setClient(name.client())
          .setResource(name.resource())
          .setTotal(total.message())
          .setConnection(name.connection())
          .setOfConnection(ofConnection.message())
          .build();
    }
  }

  void add(Name name, DelayFigures figures) {
    table.add(name, figures);
  }

  void addAll(DelayTable other) {
    other.table.rows().forEach(table::add);
  }

  /// A connection is to one member, so the heaviest of all is the heaviest of some member.
  void addAll(List<ClientDelay> messages) {
    for (ClientDelay row : messages) {
      Name name = new Name(row.getResource(), row.getClient(), row.getConnection());
      DelayFigures ofConnection = DelayFigures.of(row.getOfConnection());
      table.add(name, ofConnection);
      table.add(name.ofClient(), DelayFigures.of(row.getTotal()).minus(ofConnection));
    }
  }

  /// One row for each client and resource.
  List<ClientDelay> largest(int limit) {
    Map<Name, Row> clients = new LinkedHashMap<>();
    table.rows().forEach(
        (name, figures) -> {
          DelayFigures ofConnection = name.connection().isEmpty() ? DelayFigures.NONE : figures;
          clients.merge(name.ofClient(), new Row(name, figures, ofConnection), Row::plus);
        });
    return clients.values().stream()
        .filter(row -> row.total().weight() > 0)
        .sorted(Comparator.comparingDouble((Row row) -> row.total().weight()).reversed())
        .limit(limit)
        .map(Row::message)
        .toList();
  }
}
