package dev.kvorum.healing.join;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Checksums;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.bootstrap.FoundingLog;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.Refounding;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Makes a database the data of a new cluster with one voter. The other members then join it, so all have the same
/// state. The automatic restore and `etcdctl cluster` both found their cluster this way.
///
/// @param database in a directory of its own, on the file system of the data directory
public record FoundingDraft(Disk disk, MemberConfig config, Path database) {
  public static final String WAL_DRAFT = "restoring";

  public static Origin.Founder founder(MemberConfig config, long id) {
    List<String> urls = config.advertised().peer().stream().sorted().toList();
    return new Origin.Founder(id, List.of(ClusterMember.voter(id, urls).withAttributes(config.name(), List.of())));
  }

  /// Gives the database its members and its revision, durably. All earlier revisions are compacted, and the
  /// alarms end.
  public void seal(Origin.Founder founder, long revision) throws IOException {
    FoundingLog log = new FoundingLog(founder);
    try (Refounding state = Refounding.begin(disk, database, BoltOptions.defaults())) {
      state.members(founder.members());
      state.clearAlarms();
      state.skipTo(revision);
      state.position(log.index(), log.term());
      state.commit();
    }
    disk.syncNames(database);
  }

  /// Moves the sealed database into a member directory without data, and writes the WAL. The WAL is the last file to
  /// get its name. After a crash, a second call finishes the work.
  public void install(Origin.Founder founder) throws IOException {
    if (disk.exists(database)) {
      Invariant.check(!Wal.exists(disk, config.walDir()), "a draft is installed only into an empty directory");
      deleteDatabase();
      disk.rename(database, config.dbFile());
    }
    disk.syncNames(config.dbFile());
    disk.syncName(database);
    Path walDraft = config.walDir().resolve(WAL_DRAFT); // the WAL directory can be a volume of its own
    if (!Wal.exists(disk, config.walDir())) {
      disk.deleteTree(walDraft);
      disk.createDirectories(walDraft);
      new FoundingLog(founder).write(disk, walDraft, config.snapDir());
      for (String name : disk.list(walDraft)) {
        if (name.endsWith(".wal")) {
          disk.rename(walDraft.resolve(name), config.walDir().resolve(name));
        }
      }
    }
    disk.syncNames(walDraft);
    disk.deleteTree(walDraft);
  }

  public void deleteDatabase() throws IOException {
    disk.deleteTree(config.snapDir());
    disk.createDirectories(config.snapDir());
    disk.delete(config.checksumFile());
    disk.delete(Checksums.journalOf(config.checksumFile()));
    disk.delete(config.indexFile());
    disk.syncDirectory(config.memberDir());
    disk.syncNames(config.memberDir());
  }
}
