package dev.kvorum.server.config;

import dev.kvorum.env.store.StoreUrl;
import java.text.ParseException;
import java.util.concurrent.TimeUnit;

/// Reads and checks the flags of the continuous backup.
final class BackupFlags {
  private BackupFlags() {}

  static ServerConfig.Backup read(ConfigValues values) {
    return new ServerConfig.Backup(
        values.text("backup-url"),
        values.text("backup-key-file"),
        values.number("backup-interval"),
        values.number("backup-snapshot-interval"),
        values.number("backup-retention"),
        values.number("backup-retention-count"),
        values.number("backup-buffer-bytes"),
        values.bool("backup-auto-restore"));
  }

  static void check(ConfigValues values) throws ValueException {
    if (values.text("backup-url").isEmpty()) {
      return;
    }
    requireAtLeast(values, "backup-interval", TimeUnit.MILLISECONDS.toNanos(10), "10ms");
    requireAtLeast(values, "backup-snapshot-interval", TimeUnit.SECONDS.toNanos(1), "1s");
    requireAtLeast(values, "backup-retention", 0, "0");
    requireAtLeast(values, "backup-retention-count", 1, "1");
    requireAtLeast(values, "backup-buffer-bytes", 65_536, "65536");
    ServerConfig.Backup backup = read(values);
    if (backup.intervalNanos() > TimeUnit.HOURS.toNanos(1)) {
      throw new ValueException(values.called("backup-interval") + " must be at most 1h");
    }
    if (backup.autoRestore() && !HealingFlags.read(values).autoJoin()) {
      throw new ValueException(
          values.called("backup-auto-restore") + " needs --self-heal or --initial-cluster-state=auto");
    }
    try {
      StoreUrl.parse(backup.url());
    } catch (ParseException e) {
      throw new ValueException(values.called("backup-url") + ": " + e.getMessage());
    }
  }

  private static void requireAtLeast(ConfigValues values, String flag, long least, String text) throws ValueException {
    if (values.number(flag) < least) {
      throw new ValueException(values.called(flag) + " must be at least " + text);
    }
  }
}
