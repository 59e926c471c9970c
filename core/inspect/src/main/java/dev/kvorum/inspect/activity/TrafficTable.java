package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.Traffic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// The requests of prefixes, clients or methods.
final class TrafficTable {
  static final int ROWS_MAX = BoundedTable.ROWS_MAX;

  private final BoundedTable<Name, Counts> table;

  private record Name(ByteString text, String user) {}

  /// @param parent leads to the empty name in a few steps
  TrafficTable(UnaryOperator<ByteString> parent) {
    this.table = new BoundedTable<>(name -> new Name(parent.apply(name.text()), ""), Counts.NONE);
  }

  void add(ByteString name, String user, Counts counts) {
    table.add(new Name(name, user), counts);
  }

  void addAll(TrafficTable other) {
    other.table.rows().forEach(table::add);
  }

  void addAll(List<Traffic> messages) {
    messages.forEach(row -> add(row.getName(), row.getUser(), Counts.of(row)));
  }

  Counts total() {
    return table.total();
  }

  List<Traffic> largest(ToLongFunction<Counts> measure, int limit) {
    return table.rows().entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(measure).reversed()))
        .limit(limit)
        .map(row -> row.getValue().message().setName(row.getKey().text()).setUser(row.getKey().user()).build())
        .toList();
  }
}
