package dev.kvorum.bench.measure;

import dev.kvorum.rig.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Processor time of members since the making of this clock, finely enough for a single request: from what the
/// scheduler counts for each thread, in nanoseconds (`/proc/PID/task/TID/schedstat`). Time of threads that have ended
/// meanwhile is not in it.
public final class CpuClock {
  private final List<Node> members;
  private final Map<Path, Long> before;

  public CpuClock(List<Node> members) throws IOException {
    this.members = members;
    before = nanosByThread();
  }

  public double millis() throws IOException {
    return millis(true);
  }

  /// Leaves out the JIT compilers of a JVM, whose work does not grow with the number of requests.
  public double millisWithoutCompilers() throws IOException {
    return millis(false);
  }

  private double millis(boolean hasCompilers) throws IOException {
    long nanos = 0;
    for (Map.Entry<Path, Long> thread : nanosByThread().entrySet()) {
      if (hasCompilers || read(thread.getKey(), "comm").filter(name -> !name.contains(" Compiler")).isPresent()) {
        nanos += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
      }
    }
    return nanos / 1e6;
  }

  private Map<Path, Long> nanosByThread() throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    for (Node member : members) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + member.pid() + "/task"))) {
        for (Path thread : threads.toList()) {
          read(thread, "schedstat").ifPresent(stat -> nanos.put(thread, Long.parseLong(stat.split(" ", 2)[0])));
        }
      }
    }
    return nanos;
  }

  /// Empty if the thread has ended.
  private static Optional<String> read(Path thread, String file) throws IOException {
    try {
      return Optional.of(Files.readString(thread.resolve(file)));
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
