package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.bootstrap.MemberDirectory.State;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.MemoryLog;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.raft.RaftLog;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalMetadata;
import dev.kvorum.wal.WalOpening;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// From a directory and a configuration to the parts of a running member: etcd's decision tree at start
/// (wal-snap-format §5).
///
/// The log says who we are and what was promised; the db says how much of it is applied. A db older than the log's last
/// snapshot is replaced by the one received with that snapshot, if a crash left it behind; anything else that does not
/// fit together is refused, never guessed at.
///
/// @param snapshotIndex where the log begins
/// @param snapshotTerm the term of that entry
/// @param joined the members of the cluster that this one founds or joins, as it was told; empty at a later start
/// @param fresh true when this start created the log
/// @param forced true when this start applied `--force-new-cluster`
public record Bootstrap(
    StateMachine machine,
    Wal wal,
    SnapStore snapStore,
    RawNode node,
    MemoryLog log,
    long memberId,
    long clusterId,
    long snapshotIndex,
    long snapshotTerm,
    List<ClusterMember> joined,
    boolean fresh,
    boolean forced) {
  private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
  private static final Logger RAFT_LOG = LoggerFactory.getLogger("raft");

  /// For a tool, where only the log hears of healing steps.
  public static Bootstrap run(World world, MemberConfig config, FirstStart firstStart) throws IOException {
    return run(world, config, firstStart, new HealingLog(world.clock(), new Lifecycle() {}), ForceCheck.ALWAYS);
  }

  /// @param firstStart asked when there is no log, or one that holds nothing
  public static Bootstrap run(
      World world, MemberConfig config, FirstStart firstStart, HealingLog healing, ForceCheck force)
      throws IOException {
    Disk disk = world.disk();
    boolean hasLog = hasLog(new MemberDirectory(disk, config));
    Origin origin = hasLog ? null : firstStart.origin(); // who finds no way in has written nothing
    disk.createDirectories(config.snapDir());
    SnapStore snapStore = new SnapStore(disk, config.snapDir(), world.failpoints());
    snapStore.removeTemporaries();
    boolean isPlaceholder = !disk.exists(config.dbFile());
    if (!hasLog) {
      // without them all that is synced within is gone after a power failure, and the member founds its cluster again
      disk.syncNames(config.snapDir());
    }
    StateMachine machine = Database.open(world, config, healing);
    try {
      if (origin != null) {
        return begin(world, config, snapStore, machine, origin);
      }
      WalReading.Start found = findStart(disk, config);
      WalSnapshot start = found.snapshot();
      if (start.index() > machine.backend().committedIndex()) {
        LOG.atInfo()
            .addKeyValue("consistent-index", machine.backend().committedIndex())
            .addKeyValue("snapshot-index", start.index())
            .log("Recovering from snapshot backend");
        requireReceivedDatabase(disk, config, snapStore, machine.backend().committedIndex(), start.index());
        requireReadable(disk, config, start);
        machine.close();
        machine = null;
        makeDurable(disk, config, start);
        isPlaceholder = false;
        disk.rename(snapStore.databaseFile(start.index()), config.dbFile());
        machine = Database.open(world, config, healing);
      }
      if (StartSnapshot.isDue(config, machine, found)) {
        start = StartSnapshot.take(machine, snapStore, start, new LogTakeover(disk, config, machine, start));
      }
      return restart(world, config, snapStore, machine, start, firstStart, force);
    } catch (IOException | RuntimeException e) {
      if (machine != null) {
        machine.close();
      }
      if (hasLog && isPlaceholder) {
        disk.delete(config.dbFile()); // empty as it is, it would look like a fresh member's
      }
      throw e;
    }
  }

  private static WalReading.Start findStart(Disk disk, MemberConfig config) throws IOException {
    WalReading.Start start = WalReading.findStart(disk, config.walDir());
    if (start.ignored() != null) {
      LOG.atWarn()
          .addKeyValue("error", start.ignored())
          .addKeyValue("next", "check the disk. Delete the obsolete files before etcd or an older Kvorum starts here")
          .log("ignored damage in WAL files that no start needs");
    }
    return start;
  }

  private static boolean hasLog(MemberDirectory directory) throws IOException {
    State state = directory.read();
    if (state instanceof State.Damaged damaged) {
      if (damaged.hasData()) {
        throw directory.recordedDamage();
      }
      directory.clearDamage();
      return false;
    }
    return !(state instanceof State.Empty);
  }

  /// Like [#run], but returns null instead of making a first start.
  public static @Nullable Bootstrap resumeIfAny(World world, MemberConfig config, HealingLog healing, ForceCheck force)
      throws IOException {
    FirstStart none =
        () -> {
          throw new NoDataException();
        };
    try {
      return run(world, config, none, healing, force);
    } catch (NoDataException e) {
      if (world.disk().exists(config.dbFile())) {
        try (StateMachine machine = Database.open(world, config, healing)) {
          requireEmpty(config, machine);
        }
      }
      return null;
    }
  }

  private static final class NoDataException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /// Closes the files of a member that will not run.
  public void close() throws IOException {
    try {
      machine.close();
    } finally {
      wal.close();
    }
  }

  /// Whether the member founds its cluster with an empty store, in this start or in one that has not finished. Call it
  /// before the member takes part.
  public boolean founds() {
    return node.lastIndex() > 0 && machine.membership().clusterVersion() == null;
  }

  /// Before the database that a leader sent takes the place of the one in use: whether the log behind it can be read.
  private static void requireReadable(Disk disk, MemberConfig config, WalSnapshot mark) throws IOException {
    try (WalOpening log = WalOpening.find(disk, config.walDir(), mark, config.log().wal())) {
      new LogToReplay(config.walDir(), log.entries(), mark.index()).requireReadable();
    }
  }

  /// A process that was killed may have left the mark in the kernel's memory alone. Were it lost once the database is in
  /// its place, that would be ahead of the log.
  private static void makeDurable(Disk disk, MemberConfig config, WalSnapshot mark) throws IOException {
    try (WalOpening log = WalOpening.find(disk, config.walDir(), mark, config.log().wal())) {
      log.makeDurable();
    }
  }

  // ---- A first start ----

  private static Bootstrap begin(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, Origin origin)
      throws IOException {
    requireEmpty(config, machine);
    new MemberDirectory(world.disk(), config).clearRestore();
    Wal wal = Wal.create(world.disk(), config.walDir(), identity(origin), config.log().wal());
    return enter(world, config, snapStore, machine, wal, origin);
  }

  private static void requireEmpty(MemberConfig config, StateMachine machine) throws IOException {
    long applied = machine.backend().committedIndex();
    if (applied != 0) {
      throw new DamagedDataException(
          "database file (%s index %d) has no log in %s".formatted(config.dbFile(), applied, config.walDir()));
    }
  }

  private static WalMetadata identity(Origin origin) {
    return new WalMetadata(origin.memberId(), origin.clusterId());
  }

  private static Bootstrap enter(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, Wal wal, Origin origin) {
    return switch (origin) {
      case Origin.Founder founder -> found(world, config, snapStore, machine, wal, founder);
      case Origin.Addition addition -> join(world, config, snapStore, machine, wal, addition);
    };
  }

  /// Everything before the first entry.
  private static Bootstrap found(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, Wal wal, Origin.Founder founder) {
    MemoryLog log = new MemoryLog();
    RawNode node = new RawNode(raftConfig(world, config, founder.memberId(), log));
    node.bootstrap(founder.peers());
    logIdentity(founder, "starting local member");
    return new Bootstrap(
        machine, wal, snapStore, node, log, founder.memberId(), founder.clusterId(), 0, 0, founder.members(), true,
        false);
  }

  private static void logIdentity(Origin origin, String message) {
    LOG.atInfo()
        .addKeyValue("local-member-id", MemberIds.toHex(origin.memberId()))
        .addKeyValue("cluster-id", MemberIds.toHex(origin.clusterId()))
        .log(message);
  }

  /// A member that others have added: it knows nothing but where they are, and waits for the leader's log or snapshot.
  private static Bootstrap join(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, Wal wal, Origin.Addition addition) {
    MemoryLog log = new MemoryLog();
    RawNode node = new RawNode(raftConfig(world, config, addition.memberId(), log));
    logIdentity(addition, "joining an existing cluster");
    return new Bootstrap(
        machine, wal, snapStore, node, log, addition.memberId(), addition.clusterId(), 0, 0,
        addition.cluster().members(), true, false);
  }

  // ---- A restart ----

  private static Bootstrap restart(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, WalSnapshot start,
      FirstStart firstStart, ForceCheck force)
      throws IOException {
    Wal.Opened log = new LogTakeover(world.disk(), config, machine, start).withAllData();
    try {
      boolean holdsNothing = machine.backend().committedIndex() == 0 && log.hardState().isEmpty();
      if (start.index() == 0 && holdsNothing) {
        return beginAgain(world, config, snapStore, machine, log, firstStart);
      }
      return resume(world, config, snapStore, machine, start, log, force);
    } catch (IOException | RuntimeException e) {
      log.wal().close();
      throw e;
    }
  }

  /// The first start ended before its first write was whole: nothing was promised to anybody, so it is done anew.
  private static Bootstrap beginAgain(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, Wal.Opened log,
      FirstStart firstStart)
      throws IOException {
    Origin origin = firstStart.origin();
    requireOwn(config, log, identity(origin));
    return enter(world, config, snapStore, machine, log.wal(), origin);
  }

  private static void requireOwn(MemberConfig config, Wal.Opened log, WalMetadata expected) throws StartupException {
    if (!log.metadata().equals(expected)) {
      throw new StartupException(
          "the log in %s, which holds nothing yet, was begun by member %s of cluster %s"
              .formatted(
                  config.walDir(),
                  MemberIds.toHex(log.metadata().nodeId()),
                  MemberIds.toHex(log.metadata().clusterId())));
    }
  }

  private static Bootstrap resume(
      World world, MemberConfig config, SnapStore snapStore, StateMachine machine, WalSnapshot start, Wal.Opened log,
      ForceCheck force)
      throws IOException {
    long self = log.metadata().nodeId();
    long clusterId = log.metadata().clusterId();
    HardState hardState = log.hardState();
    List<Entry> entries = log.entries();
    MemberDirectory directory = new MemberDirectory(world.disk(), config);
    if (FoundingLog.isWholeLog(start, entries) && machine.membership().view().members().size() > 1) {
      directory.markRestoreUnchecked();
    } else if (directory.read() instanceof State.Refused) {
      throw directory.refusedRestore();
    }
    List<ClusterMember> members = machine.membership().view().members();
    if (Ownership.isOfOtherMember(config, self, members)) {
      LOG.warn(Ownership.describe(config, self, members));
    }
    boolean isForced = config.cluster().forceNew() && force.allows(self, new RemoteCluster(clusterId, members));
    if (isForced) {
      directory.markForced();
      directory.clearSuccession();
      LoneMember lone = new LoneMember(self, machine.membership().view(), machine.backend().committedIndex());
      LoneMember.Forced forced = lone.force(hardState, entries);
      log.wal().append(forced.hardState(), forced.appended());
      log.wal().sync();
      LOG.atInfo()
          .addKeyValue("cluster-id", MemberIds.toHex(clusterId))
          .addKeyValue("local-member-id", MemberIds.toHex(self))
          .addKeyValue("wal-commit-index", hardState.commit())
          .addKeyValue("commit-index", forced.hardState().commit())
          .log("forcing restart member");
      hardState = forced.hardState();
      entries = forced.entries();
    } else {
      LOG.atInfo()
          .addKeyValue("cluster-id", MemberIds.toHex(clusterId))
          .addKeyValue("local-member-id", MemberIds.toHex(self))
          .addKeyValue("commit-index", hardState.commit())
          .log("restarting local member");
    }
    MemoryLog memory = new MemoryLog();
    ConfState conf = Memberships.confState(machine.membership().view());
    // also at index 0: what the db has applied, raft must not be told to apply again
    memory.applySnapshot(new Snapshot(Bytes.EMPTY, conf, start.index(), start.term()));
    memory.setHardState(hardState);
    memory.append(entries);
    RawNode node = new RawNode(raftConfig(world, config, self, memory));
    return new Bootstrap(
        machine, log.wal(), snapStore, node, memory, self, clusterId, start.index(), start.term(), List.of(), false,
        isForced);
  }

  /// A crash may come between the record of a received snapshot and the moment its db takes the old one's place.
  private static void requireReceivedDatabase(
      Disk disk, MemberConfig config, SnapStore snapStore, long applied, long snapshotIndex) throws StartupException {
    if (disk.exists(snapStore.databaseFile(snapshotIndex))) {
      return;
    }
    throw new DamagedDataException(
        "failed to recover v3 backend from snapshot: "
            + "failed to find database snapshot file (snap: snapshot file doesn't exist): "
            + "database file (%s index %d) does not match with snapshot (index %d)"
                .formatted(config.dbFile(), applied, snapshotIndex));
  }

  private static RaftConfig raftConfig(World world, MemberConfig config, long self, MemoryLog log) {
    RaftConfig.Rules rules = RaftConfig.Rules.ETCD.withAsyncStorageWrites(true).withPreVote(config.raft().preVote());
    return RaftConfig.of(self, config.raft().electionTicks(), 1, log, new java.util.SplittableRandom(world.random().nextLong()))
        .withRules(rules)
        .withLimits(config.raft().limits())
        .withLog(Bootstrap::log);
  }

  private static void log(RaftLog.Level level, java.util.function.Supplier<String> message) {
    switch (level) {
      case DEBUG, ROUTINE -> {
        if (RAFT_LOG.isDebugEnabled()) {
          RAFT_LOG.debug(message.get());
        }
      }
      case INFO -> RAFT_LOG.info(message.get());
      case WARN -> RAFT_LOG.warn(message.get());
      case ERROR -> RAFT_LOG.error(message.get());
    }
  }
}
