package dev.kvorum.utl;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Disk;
import dev.kvorum.member.apply.DryRun;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ForkJoinPool;

/// What a member will hold once all of its log is applied: found out by reading alone.
///
/// @param id this member's
/// @param members of its cluster, as far as it knows
/// @param revision of the last change
record Survivor(long id, MembershipView members, long revision) {
  /// @param member must not be running
  static Survivor read(Disk disk, MemberConfig member) throws IOException {
    if (!Wal.exists(disk, member.walDir())) {
      throw new IOException("there is no log in " + member.walDir());
    }
    WalSnapshot start = WalReading.findStart(disk, member.walDir()).snapshot();
    try (StateMachine machine = open(disk, member.dbFile())) {
      if (machine.backend().committedIndex() >= start.index()) {
        return after(disk, member, start, machine);
      }
    }
    // a crash came before the database that a leader had sent took its place
    try (StateMachine machine = open(disk, new SnapStore(disk, member.snapDir()).databaseFile(start.index()))) {
      return after(disk, member, start, machine);
    }
  }

  private static StateMachine open(Disk disk, Path db) throws IOException {
    StateOptions options =
        StateOptions.defaults().withBolt(BoltOptions.reading()).withLearnersMax(Integer.MAX_VALUE);
    return StateMachine.open(disk, db, options, ForkJoinPool.commonPool());
  }

  private static Survivor after(Disk disk, MemberConfig member, WalSnapshot start, StateMachine machine)
      throws IOException {
    WalReading.Contents log = WalReading.read(disk, member.walDir(), start, machine.backend().committedIndex());
    DryRun.play(machine, log.entries());
    return new Survivor(
        log.metadata().nodeId(), machine.membership().view(), machine.keys().currentRevision());
  }

  List<ClusterMember> others() {
    return members.members().stream().filter(member -> member.id() != id).toList();
  }

  /// By name, if it has one.
  String name() {
    ClusterMember self = members.member(id);
    return self == null ? Long.toHexString(id) : nameOf(self);
  }

  static String nameOf(ClusterMember member) {
    String hex = Long.toHexString(member.id());
    return member.name().isEmpty() ? hex : member.name() + " (" + hex + ")";
  }
}
