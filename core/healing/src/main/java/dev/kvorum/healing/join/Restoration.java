package dev.kvorum.healing.join;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.bootstrap.FoundingLog;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.RestoreSource.Offer;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.state.Refounding;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes an empty member the only member of a cluster with the state of a backup. The other members then join it, so
/// all have the same state.
///
/// The WAL is the last file to get its name. After a crash before that, the member is empty again.
final class Restoration {
  private static final String DRAFT = "restoring";

  private final Disk disk;
  private final MemberConfig config;
  private final @Nullable RestoreSource source;
  private final HealingLog log;
  private final Path draft;
  /// The WAL directory can be a volume of its own.
  private final Path walDraft;
  private boolean isInstalled;

  /// @param source null if the member restores no backup
  Restoration(Disk disk, MemberConfig config, @Nullable RestoreSource source, HealingLog log) {
    this.disk = disk;
    this.config = config;
    this.source = source;
    this.log = log;
    this.draft = config.memberDir().resolve(DRAFT);
    this.walDraft = config.walDir().resolve(DRAFT);
  }

  boolean isOn() {
    return source != null;
  }

  boolean isInstalled() {
    return isInstalled;
  }

  Offer prepare() throws IOException {
    disk.createDirectories(draft);
    return Objects.requireNonNull(source).prepare(draft.resolve("db"));
  }

  /// Makes the prepared database this member's data, durably.
  Origin install(Offer.Ready offer, long id) throws IOException {
    Invariant.check(!Wal.exists(disk, config.walDir()), "a backup is restored only into an empty directory");
    List<String> urls = config.advertised().peer().stream().sorted().toList();
    Origin.Founder founder =
        new Origin.Founder(id, List.of(ClusterMember.voter(id, urls).withAttributes(config.name(), List.of())));
    FoundingLog foundingLog = new FoundingLog(founder);
    try (Refounding state = Refounding.begin(disk, draft.resolve("db"), BoltOptions.defaults())) {
      state.members(founder.members());
      state.skipTo(offer.revision());
      state.position(foundingLog.index(), foundingLog.term());
      state.commit();
    }
    disk.syncNames(draft);
    deleteDatabase();
    disk.rename(draft.resolve("db"), config.dbFile());
    disk.deleteTree(walDraft);
    disk.createDirectories(walDraft);
    foundingLog.write(disk, walDraft, config.snapDir());
    disk.syncNames(config.dbFile());
    for (String name : disk.list(walDraft)) {
      if (name.endsWith(".wal")) {
        disk.rename(walDraft.resolve(name), config.walDir().resolve(name));
        disk.syncNames(config.walDir().resolve(name));
      }
    }
    isInstalled = true;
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
      deleteDatabase();
    }
    disk.deleteTree(walDraft);
    disk.deleteTree(draft);
    disk.syncDirectory(config.memberDir());
  }

  private void deleteDatabase() throws IOException {
    disk.deleteTree(config.snapDir());
    disk.createDirectories(config.snapDir());
    disk.delete(config.checksumFile());
    disk.delete(config.indexFile());
    disk.syncDirectory(config.memberDir());
  }
}
