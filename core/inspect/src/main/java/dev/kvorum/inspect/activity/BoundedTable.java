package dev.kvorum.inspect.activity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Figures by name, in limited memory. When the table is full, its small rows move into their parents' rows. So no
/// request is lost, and a million quiet prefixes appear as the one busy prefix above them.
final class BoundedTable<N, F extends BoundedTable.Figures<F>> {
  static final int ROWS_MAX = 256;

  private final UnaryOperator<N> parent;
  private final F none;
  private final Map<N, F> rows = new LinkedHashMap<>();

  interface Figures<F> {
    F plus(F other);

    /// The rows with the smallest shares are merged.
    double shareOf(F total);
  }

  private record Row<N, F>(N name, F figures, double share) {}

  /// @param parent leads to one of a few names in a few steps
  BoundedTable(UnaryOperator<N> parent, F none) {
    this.parent = parent;
    this.none = none;
  }

  void add(N name, F figures) {
    rows.merge(name, figures, F::plus);
    if (rows.size() > ROWS_MAX) {
      while (rows.size() > ROWS_MAX / 2) {
        mergeSmallRows();
      }
    }
  }

  private void mergeSmallRows() {
    F total = total();
    List<Row<N, F>> all = new ArrayList<>(rows.size());
    rows.forEach((name, figures) -> all.add(new Row<>(name, figures, figures.shareOf(total))));
    all.sort((a, b) -> Double.compare(b.share(), a.share()));
    List<Row<N, F>> small = all.subList(ROWS_MAX / 4, all.size());
    small.forEach(row -> rows.remove(row.name()));
    small.forEach(row -> rows.merge(parent.apply(row.name()), row.figures(), F::plus));
  }

  F total() {
    return rows.values().stream().reduce(none, F::plus);
  }

  Map<N, F> rows() {
    return Collections.unmodifiableMap(rows);
  }
}
