package dev.kvorum.embed;

import dev.kvorum.client.Keys;
import dev.kvorum.client.Put;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;

/// The figures of `bench/embed`. Prints rows of a Markdown table.
public final class EmbedBenchmark {
  private static final int WARM_UP_STARTS = 20;
  private static final int STARTS = 51;
  private static final int PUTS = 20_000;

  private EmbedBenchmark() {}

  /// @param args `cold`, or `warm` and an empty directory
  public static void main(String[] args) throws Exception {
    if (args[0].equals("cold")) {
      cold();
      return;
    }
    Path directory = Path.of(args[1]);
    for (int members : new int[] {1, 3}) {
      String size = members + (members == 1 ? " member" : " members");
      row("first put, " + size + ", warm JVM", "ms", STARTS, () -> firstPutMillis(builder(members)));
      row("the same with a manual clock", "ms", STARTS, () -> firstPutMillis(builder(members).manualClock()));
      row(
          "the same on disk", "ms", STARTS,
          () -> firstPutMillis(builder(members).dataDir(Files.createTempDirectory(directory, "data"))));
      row("idle heap, " + size, "MB", 1, () -> idleMegabytes(builder(members)));
      row(
          "the same on disk", "MB", 1,
          () -> idleMegabytes(builder(members).dataDir(Files.createTempDirectory(directory, "data"))));
      row("one put after another, " + size, "µs", 3, () -> putMicros(builder(members)));
      row("advancing the clock by an hour, " + size, "ms", 5, () -> hourMillis(builder(members)));
    }
  }

  private static Kvorum.Builder builder(int members) {
    return Kvorum.builder().members(members);
  }

  /// Prints the milliseconds since the start of the JVM.
  private static void cold() {
    try (Kvorum etcd = Kvorum.start()) {
      etcd.client().keys().put("greeting", "hello");
      long nowMillis = System.currentTimeMillis();
      System.out.println(nowMillis - ManagementFactory.getRuntimeMXBean().getStartTime());
    }
  }

  private static void row(String name, String unit, int count, Callable<Double> measure) throws Exception {
    for (int i = count == STARTS ? WARM_UP_STARTS : 0; i > 0; i--) {
      measure.call();
    }
    double[] values = new double[count];
    for (int i = 0; i < count; i++) {
      values[i] = measure.call();
    }
    Arrays.sort(values);
    System.out.printf(Locale.ROOT, "| %s | %.1f %s | %.1f |%n", name, values[count / 2], unit, values[count - 1]);
  }

  private static double firstPutMillis(Kvorum.Builder builder) {
    long startNanos = System.nanoTime();
    try (Kvorum etcd = builder.start()) {
      etcd.client().keys().put("greeting", "hello");
      return (System.nanoTime() - startNanos) / 1e6;
    }
  }

  private static double idleMegabytes(Kvorum.Builder builder) {
    long before = Heap.liveBytes();
    try (Kvorum etcd = builder.start()) {
      etcd.client().keys().put("greeting", "hello");
      return (Heap.liveBytes() - before) / 1e6;
    }
  }

  private static double putMicros(Kvorum.Builder builder) {
    try (Kvorum etcd = builder.start()) {
      Keys keys = etcd.client().keys();
      long startNanos = System.nanoTime();
      for (int i = 0; i < PUTS; i++) {
        keys.put("key" + i, "value");
      }
      return (System.nanoTime() - startNanos) / 1e3 / PUTS;
    }
  }

  private static double hourMillis(Kvorum.Builder builder) {
    Duration hour = Duration.ofHours(1);
    try (Kvorum etcd = builder.manualClock().start()) {
      etcd.client().keys().run(Put.of("session", "alive").lease(etcd.client().leases().grant(hour).id()));
      long startNanos = System.nanoTime();
      etcd.clock().advance(hour);
      return (System.nanoTime() - startNanos) / 1e6;
    }
  }
}
