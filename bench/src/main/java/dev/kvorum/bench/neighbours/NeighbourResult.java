package dev.kvorum.bench.neighbours;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One row of `bench/run neighbours` on one cluster.
///
/// @param alone the quiet client without a neighbour; like `quiet`, null if no quiet client ran
/// @param noisy null in the row `none`
/// @param cores CPU seconds per second, of all members together
/// @param elections the changes of the leader
record NeighbourResult(
    @Nullable Quiet alone, @Nullable Quiet quiet, @Nullable Noisy noisy, double cores, long elections) {
  /// @param p99Millis of each kind of call, failed calls included
  /// @param firstError empty if no call failed
  record Quiet(Map<String, Double> p99Millis, long failed, boolean isLeaseKept, String firstError) {
    static Quiet parse(String line) {
      String[] fields = line.split("\t", 4);
      Map<String, Double> p99Millis = new LinkedHashMap<>();
      for (String call : fields[0].split(" ", -1)) {
        String[] nameAndMillis = call.split("=", 2);
        p99Millis.put(nameAndMillis[0], Double.parseDouble(nameAndMillis[1]));
      }
      return new Quiet(p99Millis, Long.parseLong(fields[1]), Boolean.parseBoolean(fields[2]), fields[3]);
    }

    /// NaN if the client did not make this call.
    double p99Millis(String call) {
      return p99Millis.getOrDefault(call, Double.NaN);
    }

    /// The highest ratio of a p99 to the p99 of the same call in `base`.
    double highestRatioTo(Quiet base) {
      return p99Millis.keySet().stream()
          .mapToDouble(call -> p99Millis(call) / base.p99Millis(call))
          .filter(Double::isFinite)
          .max()
          .orElse(Double.NaN);
    }

    String ratiosTo(Quiet base) {
      return p99Millis.keySet().stream()
          .map(call -> "%s %.2f".formatted(call, p99Millis(call) / base.p99Millis(call)))
          .collect(Collectors.joining("  "));
    }

    @Override
    public String toString() {
      return p99Millis.keySet().stream()
              .map(call -> "%s %.1f  ".formatted(call, p99Millis(call)))
              .collect(Collectors.joining("", "p99 ms: ", ""))
          + "failed %d  lease %s  %s".formatted(failed, isLeaseKept ? "kept" : "LOST", firstError).strip();
    }
  }

  /// @param refused with `too many requests`
  /// @param failed with other errors
  /// @param firstError of the other errors, or empty
  record Noisy(double seconds, long done, long refused, long failed, String firstError) {
    static Noisy parse(String line) {
      String[] fields = line.split("\t", 5);
      return new Noisy(
          Double.parseDouble(fields[0]),
          Long.parseLong(fields[1]),
          Long.parseLong(fields[2]),
          Long.parseLong(fields[3]),
          fields[4]);
    }

    double perSecond() {
      return done / seconds;
    }

    @Override
    public String toString() {
      return "noisy: done %,d (%,.1f/s)  refused %,d  failed %,d  %s"
          .formatted(done, perSecond(), refused, failed, firstError)
          .strip();
    }
  }

  /// Empty if the row passes.
  List<String> failedGates() {
    List<String> gates = new ArrayList<>();
    if (quiet != null && quiet.failed() > 0) {
      gates.add(quiet.failed() + " failed requests of the quiet client");
    }
    if (quiet != null && !quiet.isLeaseKept()) {
      gates.add("a lost lease");
    }
    if (noisy != null && noisy.done() == 0) {
      gates.add("no progress of the noisy client");
    }
    return gates;
  }

  /// The highest ratio of a p99 to the p99 alone; NaN without one of the clients.
  double slowdown() {
    return quiet == null || alone == null || noisy == null ? Double.NaN : quiet.highestRatioTo(alone);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (quiet != null) {
      lines.add(quiet.toString());
    }
    if (quiet != null && alone != null && noisy != null) {
      lines.add("to alone: " + quiet.ratiosTo(alone));
    }
    String servers = "servers: %.2f cores, %d elections".formatted(cores, elections);
    lines.add(noisy == null ? servers : servers + "; " + noisy);
    return lines;
  }
}
