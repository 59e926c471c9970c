package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.io.TempDir;

/// Copies keys from one server to another with an `etcdctl` whose heap is smaller than the data.
@LongTier
class ExportScaleTest {
  private static final String HEAP = "-Xmx64m";
  private static final int RANDOM_KEY_BYTES = 28;

  private final Path directory;

  ExportScaleTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @SeededTest
  void aMillionBinaryKeysSurviveInASmallHeap(long seed) throws Exception {
    assertRoundTrip(seed, 1_000_000, i -> i % 200);
  }

  @SeededTest
  void largeValuesAmongSmallOnesSurviveInASmallHeap(long seed) throws Exception {
    assertRoundTrip(seed, 1_000, i -> i % 10 == 0 ? 1_500_000 : 10);
  }

  private void assertRoundTrip(long seed, int count, IntUnaryOperator valueBytes) throws Exception {
    Path file = directory.resolve("keys.json");
    Path summary = directory.resolve("summary");
    try (Kvorum source = start("source")) {
      Keys keys = source.client().keys().repeating();
      List<Operation<?>> puts = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        Put put = put(seed, i, valueBytes);
        puts.add(put);
        if (puts.size() == 128 || valueBytes.applyAsInt(i) > 1_000 || i == count - 1) {
          keys.run(new Txn(List.of(), puts, List.of()));
          puts.clear();
        }
      }
      run(source, file, "export", "");
    }
    try (Kvorum target = start("target")) {
      run(target, summary, "import", file.toString());
      assertThat(summary).hasContent("Imported: " + count + " added, 0 changed, 0 unchanged");
      run(target, summary, "import", file.toString());
      assertThat(summary).hasContent("Imported: 0 added, 0 changed, " + count + " unchanged");
      int found = 0;
      for (GetResult page : target.client().keys().pages(Get.of(KeyRange.all()), 1_000)) {
        for (KeyValue stored : page.keyValues()) {
          int number = ByteBuffer.wrap(stored.key().toByteArray()).getInt(RANDOM_KEY_BYTES);
          assertThat(Put.of(stored.key(), stored.value())).isEqualTo(put(seed, number, valueBytes));
          found++;
        }
      }
      assertThat(found).isEqualTo(count);
    }
  }

  private Kvorum start(String name) {
    Path data = directory.resolve(name);
    return Kvorum.builder().dataDir(data).memoryBytes(1 << 30).timeout(Duration.ofMinutes(1)).start();
  }

  /// The key ends with `number`.
  private static Put put(long seed, int number, IntUnaryOperator valueBytes) {
    Random random = new Random(seed + number);
    byte[] key = new byte[RANDOM_KEY_BYTES + Integer.BYTES];
    byte[] value = new byte[valueBytes.applyAsInt(number)];
    random.nextBytes(key);
    random.nextBytes(value);
    return Put.of(Bytes.of(ByteBuffer.wrap(key).putInt(RANDOM_KEY_BYTES, number).array()), Bytes.of(value));
  }

  private void run(Kvorum server, Path stdout, String command, String word) throws IOException, InterruptedException {
    Path stderr = directory.resolve("stderr");
    long start = System.nanoTime();
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError",
                "-cp", System.getProperty("java.class.path"), Main.class.getName(),
                "--endpoints", server.listen().getFirst().getAuthority(), "--command-timeout", "1m", command, word)
            .redirectOutput(stdout.toFile())
            .redirectError(stderr.toFile())
            .start();
    try {
      assertThat(process.waitFor(20, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(stderr)).isZero();
    System.out.printf("%s with %s: %d s%n", command, HEAP, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
  }
}
