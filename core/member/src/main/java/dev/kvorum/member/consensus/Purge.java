package dev.kvorum.member.consensus;

import dev.kvorum.env.Disk;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.WalReading;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the segments and snapshot files beyond `--max-wals` and `--max-snapshots`. It blocks on the disk, so it runs
/// on a worker. It never removes a segment that the WAL has locked.
record Purge(Disk disk, MemberConfig config, SnapStore snapStore) {
  static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Logger LOG = LoggerFactory.getLogger(Purge.class);

  void announce() {
    announce(config.snapDir(), "snap", config.log().snapshotFilesMax());
    announce(config.walDir(), "wal", config.log().walFilesMax());
  }

  private static void announce(Path directory, String suffix, int filesMax) {
    if (filesMax > 0) {
      LOG.atInfo()
          .addKeyValue("dir", directory.toString())
          .addKeyValue("suffix", suffix)
          .addKeyValue("max", filesMax)
          .addKeyValue("interval", Duration.ofNanos(EVERY_NANOS))
          .log("started to purge file");
    }
  }

  /// @param startIndex of the snapshot that a restart would use
  /// @param wantedIndex of the first entry that a follower may need from the WAL
  void run(long startIndex, long wantedIndex) {
    try {
      int walsMax = config.log().walFilesMax();
      tell(config.walDir(), WalReading.purge(disk, config.walDir(), walsMax, wantedIndex, wantedWalsMax()));
      tell(config.snapDir(), snapStore.purge(config.log().snapshotFilesMax(), startIndex));
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to purge files; the next pass tries again");
    }
  }

  /// A follower must not fill the disk. Entries that exceed the quota are also more to send than another snapshot.
  private long wantedWalsMax() {
    long quotaBytes = config.backend().quotaBytes();
    long bytes = Math.min(disk.freeBytes(config.walDir()) / 2, quotaBytes > 0 ? quotaBytes : Long.MAX_VALUE);
    return bytes / config.log().wal().segmentBytes();
  }

  private static void tell(Path directory, List<String> removed) {
    for (String name : removed) {
      LOG.atInfo().addKeyValue("path", directory.resolve(name).toString()).log("purged");
    }
  }
}
