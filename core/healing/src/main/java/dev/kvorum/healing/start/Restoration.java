package dev.kvorum.healing.start;

import dev.kvorum.env.Disk;
import dev.kvorum.healing.join.FoundingDraft;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.RestoreSource.Offer;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes an empty member the founder of a cluster with the state of a backup. After a crash before the WAL exists, the
/// member is empty again.
final class Restoration {
  private final Disk disk;
  private final MemberConfig config;
  private final @Nullable RestoreSource source;
  private final HealingLog log;
  private final Path draft;
  private final FoundingDraft founding;

  /// @param source null if the member restores no backup
  Restoration(Disk disk, MemberConfig config, @Nullable RestoreSource source, HealingLog log) {
    this.disk = disk;
    this.config = config;
    this.source = source;
    this.log = log;
    this.draft = config.memberDir().resolve("restoring");
    this.founding = new FoundingDraft(disk, config, draft.resolve("db"));
  }

  boolean isOn() {
    return source != null;
  }

  Offer prepare() throws IOException {
    disk.createDirectories(draft);
    return Objects.requireNonNull(source).prepare(founding.database());
  }

  /// Makes the prepared database this member's data, durably.
  Origin install(Offer.Ready offer, long id) throws IOException {
    Origin.Founder founder = FoundingDraft.founder(config, id);
    founding.seal(founder, offer.revision());
    founding.install(founder);
    log.report(
        HealingStep.RESTORED,
        "all listed members are empty, and the backup holds " + offer.source(),
        "this member starts at revision " + offer.revision() + ", and the other members join it");
    return founder;
  }

  /// Removes what a restore has left. While the draft exists, a database without a WAL comes from that restore.
  void discardDraft() throws IOException {
    if (!disk.exists(draft)) {
      return;
    }
    if (Wal.exists(disk, config.walDir())) {
      disk.syncDirectory(config.walDir()); // a process that was killed may not have synced the name
      disk.syncNames(config.walDir());
    } else {
      founding.deleteDatabase();
    }
    disk.deleteTree(config.walDir().resolve(FoundingDraft.WAL_DRAFT));
    disk.deleteTree(draft);
    disk.syncDirectory(config.memberDir());
  }
}
