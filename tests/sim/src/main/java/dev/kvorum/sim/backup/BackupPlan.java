package dev.kvorum.sim.backup;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.sim.cluster.Scenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.SplittableRandom;

/// The settings of a run's backup.
///
/// @param latencyNanos the longest time of a request or a response while the store has no fault
public record BackupPlan(BackupOptions options, BackupKeys keys, long latencyNanos) {
  private static final long SECOND = 1_000_000_000L;

  static BackupPlan draw(SplittableRandom random, Scenario scenario) {
    long scale = scenario.extras().longLeases() ? 8 : 1;
    boolean hasLargeEntries = scenario.valueBytesMax() > 100 || scenario.hasNoiseAmongFaults();
    BackupOptions options =
        new BackupOptions(
            SECOND / 4 << random.nextInt(4),
            scale * 2 * SECOND << random.nextInt(5),
            scale * 3 * SECOND << random.nextInt(5),
            random.nextBoolean() ? 0 : 4 * SECOND << random.nextInt(6),
            1 + random.nextInt(3),
            (hasLargeEntries ? 64L << 10 : 4L << 10) << random.nextInt(8));
    BackupKeys keys = random.nextInt(4) == 0 ? drawKey(random) : BackupKeys.NONE;
    return new BackupPlan(options, keys, 1_000_000L << random.nextInt(8));
  }

  public static BackupKeys drawKey(SplittableRandom random) {
    try {
      return BackupKeys.parse(HexFormat.of().toHexDigits(random.nextLong()).repeat(4));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
