package dev.kvorum.bench.throughput;

import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The sums of `kvorum_protection_actions_total` for each row and side. A server without that metric is left out.
final class ProtectionActions {
  private static final Pattern SERIES =
      Pattern.compile("(?m)^kvorum_protection_actions_total\\{protection=\"(\\w+)\"} (\\S+)$");

  private final Map<String, Map<String, Long>> countsByTitle = new LinkedHashMap<>();

  /// Adds the counts of all members since their start. Call this once for a cluster, after its last measurement.
  void add(String row, MeasuredCluster cluster) {
    for (Node node : cluster.nodes()) {
      add(row + ", " + cluster.side().label(), node.get("/metrics").requireBody());
    }
  }

  /// @param metrics the page `/metrics` of one member
  void add(String title, String metrics) {
    for (MatchResult series : SERIES.matcher(metrics).results().toList()) {
      Map<String, Long> counts = countsByTitle.computeIfAbsent(title, _ -> new TreeMap<>());
      long count = Math.round(Double.parseDouble(series.group(2)));
      if (count > 0) {
        counts.merge(series.group(1), count, Long::sum);
      }
    }
  }

  /// One line for each row and side, under a heading. Empty if no server has the metric.
  String text() {
    StringBuilder out = new StringBuilder(countsByTitle.isEmpty() ? "" : "\nprotection actions:\n");
    countsByTitle.forEach((title, counts) -> out.append("- " + title + ": " + describe(counts) + "\n"));
    return out.toString();
  }

  private static String describe(Map<String, Long> counts) {
    if (counts.isEmpty()) {
      return "none";
    }
    return counts.entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }
}
