package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.List;

/// How one twin has fared under [Pressure].
///
/// @param duration from the first watch to the last event
/// @param peakBytes the anonymous resident memory of each member
/// @param unresponsive the members that did not serve afterwards
record PressureOutcome(
    Tally requests, Tally watches, Duration duration, List<Long> peakBytes, List<Integer> unresponsive) {

  /// @param served for watches, those that got all their events
  /// @param abandoned the requests that an impatient client gave up
  record Tally(int served, int abandoned, int failed, String firstError) {
    /// Reads `SERVED ABANDONED FAILED [FIRST ERROR]`.
    static Tally parse(String text) {
      String[] words = (text + " ").split(" ", 4);
      return new Tally(
          Integer.parseInt(words[0]), Integer.parseInt(words[1]), Integer.parseInt(words[2]), words[3].strip());
    }

    @Override
    public String toString() {
      return "%d of %d served".formatted(served, served + abandoned + failed)
          + (abandoned == 0 ? "" : ", " + abandoned + " abandoned")
          + (failed == 0 ? "" : ", " + failed + " failed (" + firstError + ")");
    }
  }

  @Override
  public String toString() {
    return "peak %s MiB; %d ms; requests: %s; watches: %s"
        .formatted(peakBytes.stream().map(bytes -> bytes >> 20).toList(), duration.toMillis(), requests, watches);
  }
}
