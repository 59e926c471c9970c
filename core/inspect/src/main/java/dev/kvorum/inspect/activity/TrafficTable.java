package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// Counts by name, in limited memory. When the table is full, its small rows move into their parents' rows. So no
/// request is lost, and a million quiet prefixes appear as the one busy prefix above them.
final class TrafficTable {
  static final int ROWS_MAX = 256;

  private final UnaryOperator<ByteString> parent;
  private final Map<Name, Counts> rows = new LinkedHashMap<>();

  private record Name(ByteString text, String user) {}

  private record Row(Name name, Counts counts, double share) {}

  /// @param parent leads to the empty name in a few steps
  TrafficTable(UnaryOperator<ByteString> parent) {
    this.parent = parent;
  }

  void add(ByteString name, String user, Counts counts) {
    rows.merge(new Name(name, user), counts, Counts::plus);
    if (rows.size() > ROWS_MAX) {
      while (rows.size() > ROWS_MAX / 2) {
        mergeSmallRows();
      }
    }
  }

  void addAll(TrafficTable other) {
    other.rows.forEach((name, counts) -> add(name.text(), name.user(), counts));
  }

  void addAll(List<Traffic> messages) {
    messages.forEach(row -> add(row.getName(), row.getUser(), Counts.of(row)));
  }

  private void mergeSmallRows() {
    Counts total = total();
    List<Row> all = new ArrayList<>(rows.size());
    rows.forEach((name, counts) -> all.add(new Row(name, counts, counts.shareOf(total))));
    all.sort((a, b) -> Double.compare(b.share(), a.share()));
    List<Row> small = all.subList(ROWS_MAX / 4, all.size());
    small.forEach(row -> rows.remove(row.name()));
    small.forEach(row -> rows.merge(new Name(parent.apply(row.name().text()), ""), row.counts(), Counts::plus));
  }

  Counts total() {
    return rows.values().stream().reduce(Counts.NONE, Counts::plus);
  }

  List<Traffic> largest(ToLongFunction<Counts> measure, int limit) {
    return rows.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(measure).reversed()))
        .limit(limit)
        .map(row -> row.getValue().message().setName(row.getKey().text()).setUser(row.getKey().user()).build())
        .toList();
  }
}
