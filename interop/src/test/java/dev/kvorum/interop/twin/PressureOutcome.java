package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.List;

/// How one twin has fared under [Pressure].
///
/// @param peakBytes the anonymous resident memory of each member, and then of a `grpc-proxy`
/// @param unresponsive the members that did not serve afterwards
record PressureOutcome(Tally requests, Tally watches, List<Long> peakBytes, List<Integer> unresponsive) {

  /// @param served for watches, those that got all their events
  /// @param abandoned the requests that an impatient client gave up
  /// @param slowest the longest time of a served request
  record Tally(int served, int abandoned, int failed, Duration slowest, String firstError) {
    /// Reads `SERVED ABANDONED FAILED MILLISECONDS [FIRST ERROR]`.
    static Tally parse(String text) {
      String[] words = (text + " ").split(" ", 5);
      return new Tally(
          Integer.parseInt(words[0]),
          Integer.parseInt(words[1]),
          Integer.parseInt(words[2]),
          Duration.ofMillis(Long.parseLong(words[3])),
          words[4].strip());
    }

    int all() {
      return served + abandoned + failed;
    }

    @Override
    public String toString() {
      return "%d of %d served".formatted(served, all())
          + (slowest.isZero() ? "" : " within " + slowest.toMillis() + " ms")
          + (abandoned == 0 ? "" : ", " + abandoned + " abandoned")
          + (failed == 0 ? "" : ", " + failed + " failed (" + firstError + ")");
    }
  }

  @Override
  public String toString() {
    return "peak %s MiB; requests: %s; watches: %s"
        .formatted(peakBytes.stream().map(bytes -> bytes >> 20).toList(), requests, watches);
  }
}
