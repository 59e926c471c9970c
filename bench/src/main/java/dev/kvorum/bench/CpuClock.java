package dev.kvorum.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Processor time of another process since the making of this clock, finely enough for a single request: from what the
/// scheduler counts for each thread, in nanoseconds (`/proc/PID/task/TID/schedstat`). Time of threads that have ended
/// meanwhile is not in it.
final class CpuClock {
  private final Path tasks;
  private final Map<String, Long> before;

  CpuClock(long pid) throws IOException {
    tasks = Path.of("/proc/" + pid + "/task");
    before = nanosByThread();
  }

  double millis() throws IOException {
    long nanos = 0;
    for (Map.Entry<String, Long> thread : nanosByThread().entrySet()) {
      nanos += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
    }
    return nanos / 1e6;
  }

  /// Leaves out the JIT compilers of a JVM, whose work does not grow with the number of requests.
  double millisWithoutCompilers() throws IOException {
    long nanos = 0;
    for (Map.Entry<String, Long> thread : nanosByThread().entrySet()) {
      if (!isCompilerOrGone(tasks.resolve(thread.getKey()))) {
        nanos += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
      }
    }
    return nanos / 1e6;
  }

  private static boolean isCompilerOrGone(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).contains(" Compiler");
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return true;
    }
  }

  private Map<String, Long> nanosByThread() throws IOException {
    Map<String, Long> nanos = new HashMap<>();
    try (Stream<Path> threads = Files.list(tasks)) {
      for (Path thread : threads.toList()) {
        try {
          String stat = Files.readString(thread.resolve("schedstat"));
          nanos.put(thread.getFileName().toString(), Long.parseLong(stat.substring(0, stat.indexOf(' '))));
        } catch (IOException e) {
          if (Files.exists(thread)) {
            throw e;
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return nanos;
  }
}
