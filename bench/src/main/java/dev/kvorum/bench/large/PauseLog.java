package dev.kvorum.bench.large;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the JVM's log of garbage collections and safepoints, a stretch at a time.
final class PauseLog {
  private static final Pattern COLLECTION = Pattern.compile(" Pause .* (\\d+[.]\\d+)ms$");
  private static final Pattern SAFEPOINT = Pattern.compile(" Total: (\\d+) ns");

  private final Path file;
  private int linesRead;

  /// @param longestMillis of the collector's pauses
  /// @param longestSafepointMillis of all pauses of the JVM, with the time it took to stop the threads
  record Pauses(int count, double longestMillis, double longestSafepointMillis) {
    static final Pauses NONE = new Pauses(0, 0, 0);

    Pauses plus(Pauses other) {
      return new Pauses(
          count + other.count,
          Math.max(longestMillis, other.longestMillis),
          Math.max(longestSafepointMillis, other.longestSafepointMillis));
    }
  }

  PauseLog(Path file) {
    this.file = file;
  }

  /// Makes a JVM write this log.
  String jvmOption() {
    return "-Xlog:gc,safepoint:file=" + file + "::filecount=0";
  }

  /// The pauses since the previous call. A server that is no JVM has none.
  Pauses next() throws IOException {
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    Pauses pauses = Pauses.NONE;
    for (; linesRead < lines.size(); linesRead++) {
      Matcher collection = COLLECTION.matcher(lines.get(linesRead));
      Matcher safepoint = SAFEPOINT.matcher(lines.get(linesRead));
      if (collection.find()) {
        pauses = pauses.plus(new Pauses(1, Double.parseDouble(collection.group(1)), 0));
      } else if (safepoint.find()) {
        pauses = pauses.plus(new Pauses(0, 0, Long.parseLong(safepoint.group(1)) / 1e6));
      }
    }
    return pauses;
  }
}
