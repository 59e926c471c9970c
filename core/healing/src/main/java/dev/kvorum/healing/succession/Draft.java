package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.FoundingDraft;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.apply.DryRun;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.CheckedFile;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.MemoryLog;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The directory `<data-dir>/successor`, in which a founder builds the database of its successor. It is outside the
/// member directory, which is set aside. Blocks.
record Draft(World world, MemberConfig config) {
  private static final int CHUNK_BYTES = 1 << 20;

  private Disk disk() {
    return world.disk();
  }

  private Path directory() {
    return config.dataDir().resolve(Succession.DRAFT);
  }

  /// The name is the plan's own, because the thread of an earlier run may still write its draft.
  Path database(Plan plan) {
    return directory().resolve("db-" + Long.toHexString(Lineages.idOf(plan)));
  }

  private CheckedFile commitRecord() {
    return new CheckedFile(disk(), directory().resolve("founded"));
  }

  void create() throws IOException {
    discard();
    disk().createDirectories(directory());
  }

  void discard() throws IOException {
    if (disk().exists(directory())) {
      disk().deleteTree(directory());
      disk().syncDirectory(config.dataDir());
    }
  }

  /// The part of the member's own data that its database lacks.
  record Tail(List<Entry> entries, StateOptions options) {}

  /// Begins the draft with a copy of the member's database.
  Tail copyOwnData(Plan plan, Bootstrap boot) throws IOException {
    create();
    try (BackendSnapshot pages = boot.machine().backend().openSnapshot();
        DiskFile copy = disk().open(database(plan), Disk.OpenMode.CREATE_NEW)) {
      ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
      for (long at = 0; pages.read(chunk.clear()) >= 0; at += chunk.limit()) {
        copy.write(chunk.flip(), at);
      }
    }
    MemoryLog log = boot.log();
    return new Tail(log.entries(log.firstIndex(), log.lastIndex() + 1, RaftConfig.UNLIMITED), boot.machine().options());
  }

  /// Applies the whole log. An entry at its end may have been acknowledged, although this member has not heard so.
  void apply(Plan plan, Tail tail) throws IOException {
    StateOptions options = tail.options().withBolt(BoltOptions.defaults().withNoSync(true));
    try (StateMachine machine = StateMachine.open(disk(), database(plan), options, world.loops().workers())) {
      DryRun.play(machine, tail.entries());
      machine.keys().committed(machine.backend().write(machine.backend().take()));
    }
  }

  void seal(Plan plan) throws IOException {
    founding(plan).seal(FoundingDraft.founder(config, plan.getFounderId()), plan.getResult().getRevision());
  }

  private FoundingDraft founding(Plan plan) {
    return new FoundingDraft(disk(), config, database(plan));
  }

  /// The one point of commitment. From here on, each start goes on with [#install].
  void commit(Plan plan) throws IOException {
    commitRecord().write(plan.toByteArray());
  }

  /// The plan that was committed and is not completely installed, or null.
  @Nullable Plan committed() throws IOException {
    if (!disk().exists(commitRecord().path())) {
      return null;
    }
    disk().syncName(commitRecord().path()); // a process that was killed may not have synced the name
    Plan plan = Plan.parseFrom(commitRecord().read());
    boolean isEmptied = !disk().exists(database(plan)) && !disk().exists(config.dbFile());
    return isEmptied ? null : plan;
  }

  /// Sets the old data aside, and puts the draft in its place. After a crash, a second call finishes the work.
  void install(Plan plan) throws IOException {
    if (disk().exists(database(plan)) && (disk().exists(config.dbFile()) || Wal.exists(disk(), config.walDir()))) {
      new SetAside(world, config).movePlanned();
    }
    founding(plan).install(FoundingDraft.founder(config, plan.getFounderId()));
  }
}
