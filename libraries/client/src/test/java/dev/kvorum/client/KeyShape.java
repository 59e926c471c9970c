package dev.kvorum.client;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/// Ways in which programs name their keys.
enum KeyShape {
  COUNTER, PADDED_COUNTER, TIMESTAMP, HEX, UUIDS, KUBERNETES, BINARY, BINARY_COUNTER, HIGHEST_BYTES, LONG_PREFIX,
  TENANTS, SKEWED, MIXED;

  private static final List<String> RESOURCES = List.of("configmaps", "events", "events", "pods", "pods", "secrets");

  /// Sorted, and the same in each run. There are fewer than `count` if some are equal.
  List<Bytes> keys(int count) {
    Random random = new Random(1);
    return IntStream.range(0, count).mapToObj(i -> key(i, random)).sorted().distinct().toList();
  }

  private Bytes key(int i, Random random) {
    return switch (this) {
      case COUNTER -> Bytes.of("jobs/" + i);
      case PADDED_COUNTER -> Bytes.of("jobs/" + Long.toString(1_000_000_000_000L + i).substring(1) + "/state");
      case TIMESTAMP -> Bytes.of("log/" + (1_700_000_000_000_000_000L + i * 1_000_000L + random.nextInt(1_000_000)));
      case HEX -> Bytes.of(HexFormat.of().toHexDigits(random.nextLong()));
      case UUIDS -> Bytes.of("sessions/" + new UUID(random.nextLong(), random.nextLong()));
      case KUBERNETES -> Bytes.of(
          "/registry/" + RESOURCES.get(random.nextInt(RESOURCES.size())) + "/" + word(skewed(random, 300)) + "/"
              + word(skewed(random, 20)) + "-deployment-" + word(i));
      case BINARY -> Bytes.of(ByteBuffer.allocate(8).putLong(random.nextLong()).array());
      case BINARY_COUNTER -> Bytes.of(ByteBuffer.allocate(8).putLong(i).array());
      case HIGHEST_BYTES -> Bytes.of(ByteBuffer.allocate(8).putLong(~i).array());
      case LONG_PREFIX -> Bytes.of("directory/".repeat(20) + word(i));
      case TENANTS -> Bytes.of(word(i / 6_000) + "/a/long/path/that/is/the/same/for/each/tenant/" + i % 6_000);
      case SKEWED -> Bytes.of(ByteBuffer.allocate(12).putLong(skewed(random, 1L << 62)).putInt(i).array());
      case MIXED -> values()[random.nextInt(ordinal())].key(i, random);
    };
  }

  /// Each order of magnitude is equally likely.
  private static long skewed(Random random, long max) {
    return (long) StrictMath.pow((double) max, random.nextDouble());
  }

  private static String word(long number) {
    return Long.toString((number * 0x9E3779B97F4A7C15L) >>> (20 + number % 20), 36);
  }
}
