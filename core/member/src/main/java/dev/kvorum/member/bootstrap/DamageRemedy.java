package dev.kvorum.member.bootstrap;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Disk;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.membership.Membership;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// What an operator can do about damaged data. The advice depends on the file, and on whether other members exist.
///
/// @param isAlone whether the member is known to be the only member of its cluster
public record DamageRemedy(MemberConfig config, boolean isAlone) {
  /// What to do after the loss of a majority. A member cannot know the flags of the others, so it names both ways.
  public static final String RECOVERY =
      "run `etcdctl cluster recover`, which needs --cluster-commands on all running members, and sound data on one of"
          + " them. Without the flag, stop all members and run `etcdutl recover` on the one with the best data."
          + " Without sound data, restore a backup";

  /// The findings that a start without the saved checksums accepts.
  private static final Pattern CHANGED_PAGE = Pattern.compile("match (its|their) checksum|meta page of the last");

  /// For a member that does not start. Reads the members from the WAL, or else from the database.
  public static DamageRemedy read(Disk disk, MemberConfig config) {
    try {
      return new DamageRemedy(config, isAloneInLog(disk, config));
    } catch (IOException | RuntimeException unreadableLog) {
      try (Backend database = Backend.open(disk, config.dbFile(), BoltOptions.reading())) {
        return new DamageRemedy(config, Membership.load(database).view().members().size() == 1);
      } catch (IOException | RuntimeException unreadableDatabase) {
        return new DamageRemedy(config, false);
      }
    }
  }

  private static boolean isAloneInLog(Disk disk, MemberConfig config) throws IOException {
    WalSnapshot start = WalReading.findStart(disk, config.walDir()).snapshot();
    WalReading.Contents log = WalReading.read(disk, config.walDir(), start, Long.MAX_VALUE);
    Set<Long> ids = new TreeSet<>(start.confState().voters());
    ids.addAll(start.confState().learners());
    for (Entry entry : log.entries()) {
      if (entry.type() == EntryType.CONF_CHANGE) {
        ConfChange.V1 change = ConfChangeCodec.decodeV1(entry.data());
        switch (change.type()) {
          case ADD_NODE, ADD_LEARNER_NODE -> ids.add(change.nodeId());
          case REMOVE_NODE -> ids.remove(change.nodeId());
          case UPDATE_NODE -> {}
        }
      }
    }
    return ids.size() == 1 && ids.contains(log.metadata().nodeId());
  }

  /// @param finding names the damaged file, if there is one
  public String advice(String finding) {
    if (!isAlone) {
      return "if the other members have a quorum, replace this member, which --self-heal does by itself. Otherwise keep"
          + " its data directory, and " + RECOVERY;
    }
    String start = "it is the only member, so stop it and copy its data directory. ";
    if (finding.contains(config.walDir().toString()) && !finding.contains(config.dbFile() + " at offset")) {
      return start + "Check --wal-dir and its mount. If the WAL is lost, run `etcdutl snapshot restore "
          + config.dbFile() + " --skip-hash-check` with a new --data-dir and the member's --name, --initial-cluster"
          + " and --initial-advertise-peer-urls. After a clean stop, that file has all writes";
    }
    if (CHANGED_PAGE.matcher(finding).find()) {
      return start + "Restore a backup. To accept changed values instead, delete the files damaged and db-checksums in "
          + config.memberDir();
    }
    return start + "Restore a backup. Without one, copy what is readable with `bolt salvage " + config.dbFile()
        + " --output repaired.db`, and restore that file with --skip-hash-check";
  }
}
