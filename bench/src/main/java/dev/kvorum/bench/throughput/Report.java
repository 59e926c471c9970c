package dev.kvorum.bench.throughput;

import dev.kvorum.bench.measure.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The table at the end: medians per row and side, and the medians of the ratios of runs that stood side by side.
final class Report {
  /// A row's runs; run i of both sides belong together. A side that failed or was not measured has none.
  record Line(String row, List<Sample> ours, List<Sample> other) {}

  private final List<Line> lines = new ArrayList<>();
  private final boolean ofClusters;

  /// @param ofClusters whether the leaders' processor time is told apart
  Report(boolean ofClusters) {
    this.ofClusters = ofClusters;
  }

  void add(Line line) {
    lines.add(line);
  }

  /// Markdown, with a [Cell] for each figure.
  String table() {
    StringBuilder out = new StringBuilder();
    String leader = ofClusters ? " the leader's | the followers' |" : "";
    out.append("| row | per second | p50 ms | p99 ms | p99.9 ms | CPU-s/100k |" + leader + " resident MB |\n");
    out.append("|---|---|---|---|---|---|---|").append(ofClusters ? "---|---|\n" : "\n");
    for (Line line : lines) {
      out.append("| ").append(line.row());
      cell(out, line, Sample::perSecond);
      cell(out, line, Sample::p50Millis);
      cell(out, line, Sample::p99Millis);
      cell(out, line, Sample::p999Millis);
      cell(out, line, Sample::cpuPer100k);
      if (ofClusters) {
        cell(out, line, Sample::leaderCpuPer100k);
        cell(out, line, sample -> sample.cpuPer100k() - sample.leaderCpuPer100k());
      }
      cell(out, line, Sample::residentMegabytes);
      out.append(" |\n");
    }
    return out.toString();
  }

  private static void cell(StringBuilder out, Line line, ToDoubleFunction<Sample> figure) {
    out.append(" | ").append(Cell.of(line.ours(), line.other(), figure));
  }
}
