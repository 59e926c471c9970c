package dev.kvorum.sim.backup;

import dev.kvorum.api.backuppb.BackupProgress;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.member.Member;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.cluster.Clone;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Scheduler;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Connects each member that starts in a cluster to one store, and to the judges of that store.
public final class SimBackup {
  private static final long POLL_NANOS = 250_000_000;
  private static final long CATCH_UP_NANOS = 200_000_000_000L;

  private final Cluster cluster;
  private final SplittableRandom random;
  private final BackupPlan plan;
  private final MemoryStore store;
  private final ContinuityJudge continuity;
  private final PrefixJudge judge;
  private final RetentionJudge retention;
  private final Set<String> uploads = new TreeSet<>();
  private final Map<Node, StoreFault> faults = new HashMap<>();
  private final Map<Node, StoreConnection> connections = new HashMap<>();

  public SimBackup(Cluster cluster, SplittableRandom random, BackupPlan plan, MemoryStore store) {
    this.cluster = cluster;
    this.random = random;
    this.plan = plan;
    this.store = store;
    this.continuity = new ContinuityJudge(cluster, plan);
    this.judge = new PrefixJudge(cluster, store, plan.keys(), continuity);
    this.retention = new RetentionJudge(cluster, store, plan, new TreeSet<>());
    cluster.backUpTo(node -> connect(node, plan.keys()));
  }

  public BackupTarget connect(Node node, BackupKeys keys) {
    SplittableRandom delays = random.split();
    ContinuityJudge.Observer observer = continuity.new Observer(node, random.split());
    StoreConnection connection = new StoreConnection(this, node, observer, cluster.scheduler(), delays);
    connections.put(node, connection);
    return new BackupTarget("simulated", connection, keys, plan.options(), observer);
  }

  BackupPlan plan() {
    return plan;
  }

  MemoryStore store() {
    return store;
  }

  PrefixJudge judge() {
    return judge;
  }

  RetentionJudge retention() {
    return retention;
  }

  /// See [RetentionJudge#delete].
  void delete(StoreConnection by, List<String> paths, boolean hasFailed) {
    retention.delete(paths, hasFailed);
    connections.values().stream().filter(other -> other != by).forEach(StoreConnection::otherMemberDeletes);
  }

  /// The names of the puts that have begun, and are neither complete nor discarded.
  public Set<String> uploads() {
    return uploads;
  }

  public void inject(StoreFault fault, List<Node> nodes) {
    nodes.forEach(node -> faults.put(node, fault));
  }

  StoreFault faultOf(Node node) {
    return faults.getOrDefault(node, StoreFault.NONE);
  }

  /// The backup catches every exception, so a bug shows only as a failure without a cause.
  void checkMember(Node node) {
    Member member = node.member();
    BackupStatus status = node.backup();
    if (member == null || status == null) {
      return;
    }
    if (status.bufferBytes() > plan.options().bufferBytesMax()) {
      cluster.found("backup buffer is bounded", node.name() + " holds " + status.bufferBytes() + " bytes");
    }
    if (status.failures() <= Objects.requireNonNull(connections.get(node)).causesOfFailure()) {
      return;
    }
    if (node.isDiskSpoilt() || cluster.ledger().isDamaged(node.id()) || member.damage().isFound()) {
      cluster.excuse(Excuse.BACKUP_FAILURE);
    } else {
      cluster.found("nothing throws", "the backup of " + node.name() + " fails without a fault");
    }
  }

  /// Advances the time until the leader reports that the backup has all that is applied now.
  ///
  /// @return the leader's history
  public History awaitCatchUp() {
    Scheduler scheduler = cluster.scheduler();
    long begun = scheduler.now();
    while (scheduler.now() - begun < CATCH_UP_NANOS) {
      scheduler.runUntil(() -> false, scheduler.now() + POLL_NANOS);
      Node leader = cluster.leader();
      Member member = leader == null ? null : leader.member();
      if (leader != null && member != null) {
        BackupProgress progress = Objects.requireNonNull(leader.backup()).progress();
        boolean isCurrent = leader.clock().simulated(progress.getLagNanos()) < scheduler.now() - begun - POLL_NANOS;
        if (isCurrent && progress.getSnapshotMillis() != 0) {
          return new History(store, plan.keys(), member.clusterId(), progress.getHistoryId());
        }
        if (leader.isDiskSpoilt() && scheduler.now() - begun > CATCH_UP_NANOS / 2) {
          leader.healSoon(); // a member outside the healed majority can lead with a disk that fails only the backup
        }
      }
    }
    throw new Finding.Found("backup catches up", "the leader still reports a lag");
  }

  /// *A clone writes a history of its own.* Starts a clone of the leader with the same store, and ends it.
  public void checkClone(Clone.Kind kind) {
    List<ObjectStore.Item> before = store.list("");
    Clone clone = new Clone(cluster, Objects.requireNonNull(cluster.leader()), kind, random.split());
    new SimBackup(clone.cluster(), random.split(), plan, store);
    int id = clone.runUntilBackedUp(CATCH_UP_NANOS);
    clone.end();
    cluster.count("end: clone " + kind);
    if (id == 0 || before.stream().anyMatch(item -> item.name().endsWith(HexFormat.of().toHexDigits(id) + "/"))) {
      cluster.found("a clone writes a history of its own", "the clone writes %08x, beside %s".formatted(id, before));
    }
  }

  /// Waits for the backup, verifies it and restores it.
  ///
  /// @param memory gets the hashes of all snapshots and restores, for the comparison with the model
  public Verification.Report examine(Memory memory) {
    long revision = cluster.logs().newestRevision();
    Verification.Report report = new RestoreJudge(cluster, judge, random).check(awaitCatchUp(), revision);
    memory.hashes().addAll(judge.hashes());
    return report;
  }
}
