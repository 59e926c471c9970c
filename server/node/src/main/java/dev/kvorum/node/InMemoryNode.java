package dev.kvorum.node;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Linux;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.WalOptions;

/// The disk and the limits of the small nodes that `bin/etcd` warms up against.
public final class InMemoryNode {
  /// The backend quota. The caller must stay below it, for example by compacting: the quota is checked against the last
  /// commit, and the node fails if quick, large writes take the database beyond [#MAP_BYTES].
  public static final long QUOTA_BYTES = 4 << 20;

  private static final long MAP_BYTES = 2 * QUOTA_BYTES;

  public static final long BUDGET_BYTES = 32 << 20;
  private static final WalOptions WAL = new WalOptions(1 << 20, 64 << 10, false);
  private static final int OLD_FILES_MAX = 1;

  private InMemoryNode() {}

  /// A disk for members whose configuration has been [#fitted].
  public static Disk newDisk() {
    return Linux.find().map(linux -> linux.warmUpDisk(MAP_BYTES)).orElseGet(MemoryDisk::new);
  }

  /// `config` with a quota and WAL files that are small enough for memory.
  public static MemberConfig fitted(MemberConfig config) {
    return config
        .withBackend(backend -> backend.withQuotaBytes(QUOTA_BYTES))
        .withLog(log -> log.withWal(WAL).withFilesMax(OLD_FILES_MAX, OLD_FILES_MAX));
  }
}
