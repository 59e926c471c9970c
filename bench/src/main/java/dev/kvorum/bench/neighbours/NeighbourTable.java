package dev.kvorum.bench.neighbours;

import dev.kvorum.bench.measure.Cell;
import dev.kvorum.bench.neighbours.NeighbourResult.Noisy;
import dev.kvorum.bench.neighbours.NeighbourResult.Quiet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The Markdown table of `bench/run neighbours` for one size of cluster, with a [Cell] for each figure.
final class NeighbourTable {
  private static final List<String> CALLS = List.of("put", "get", "list", "renewal", "event");

  private final StringBuilder text = new StringBuilder("| neighbour |");

  NeighbourTable() {
    CALLS.forEach(call -> text.append(' ').append(call).append(" p99 ms |"));
    text.append(" highest p99 to alone | failed | lost leases | noisy done/s | noisy refused |\n");
    text.append("|---".repeat(columns().size() + 1)).append("|\n");
  }

  private static List<ToDoubleFunction<NeighbourResult>> columns() {
    List<ToDoubleFunction<NeighbourResult>> columns = new ArrayList<>();
    CALLS.forEach(call -> columns.add(ofQuiet(quiet -> quiet.p99Millis(call))));
    columns.add(NeighbourResult::slowdown);
    columns.add(ofQuiet(Quiet::failed));
    columns.add(ofQuiet(quiet -> quiet.isLeaseKept() ? 0 : 1));
    columns.add(ofNoisy(Noisy::perSecond));
    columns.add(ofNoisy(Noisy::refused));
    return columns;
  }

  private static ToDoubleFunction<NeighbourResult> ofQuiet(ToDoubleFunction<Quiet> figure) {
    return result -> result.quiet() == null ? Double.NaN : figure.applyAsDouble(result.quiet());
  }

  private static ToDoubleFunction<NeighbourResult> ofNoisy(ToDoubleFunction<Noisy> figure) {
    return result -> result.noisy() == null ? Double.NaN : figure.applyAsDouble(result.noisy());
  }

  void add(Neighbour row, List<NeighbourResult> ours, List<NeighbourResult> other) {
    text.append("| ").append(row.word());
    columns().forEach(column -> text.append(" | ").append(Cell.of(ours, other, column)));
    text.append(" |\n");
  }

  /// One line for each round that both sides have.
  static List<String> ratios(List<NeighbourResult> ours, List<NeighbourResult> other) {
    List<String> lines = new ArrayList<>();
    for (int round = 0; round < Math.min(ours.size(), other.size()); round++) {
      Quiet ourQuiet = ours.get(round).quiet();
      Quiet otherQuiet = other.get(round).quiet();
      String line = ourQuiet == null || otherQuiet == null ? "" : ourQuiet.ratiosTo(otherQuiet);
      ToDoubleFunction<NeighbourResult> rate = ofNoisy(Noisy::perSecond);
      double ratio = rate.applyAsDouble(ours.get(round)) / rate.applyAsDouble(other.get(round));
      lines.add(Double.isFinite(ratio) ? "%s  noisy done/s %.2f".formatted(line, ratio).strip() : line);
    }
    return lines;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
