package dev.kvorum.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/// Values that differ from put to put, for benchmarks in which the server compresses them.
public enum Values {
  /// Fixed field names with random IDs and numbers.
  JSON,

  /// Incompressible, like values that the client has encrypted.
  RANDOM;

  /// Far more than the window of a compressor.
  private static final int POOL_BYTES = 8 << 20;

  private static final String OBJECT =
      """
      {"metadata":{"name":"web-%05x","namespace":"team-%d","uid":"%016x%016x","resourceVersion":"%d"},\
      "spec":{"nodeName":"node-%d","restartPolicy":"Always"},"status":{"phase":"Running","podIP":"10.4.%d.%d"}}""";

  /// The bytes from which consecutive values are cut.
  public byte[] newPool() {
    SplittableRandom random = new SplittableRandom(3);
    if (this == RANDOM) {
      byte[] pool = new byte[POOL_BYTES];
      random.nextBytes(pool);
      return pool;
    }
    StringBuilder text = new StringBuilder();
    while (text.length() < POOL_BYTES) {
      text.append(
          OBJECT.formatted(
              random.nextInt(1 << 20), random.nextInt(100), random.nextLong(), random.nextLong(),
              random.nextInt(1 << 30), random.nextInt(5_000), random.nextInt(256), random.nextInt(256)));
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }
}
