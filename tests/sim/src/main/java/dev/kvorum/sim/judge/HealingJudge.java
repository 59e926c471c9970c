package dev.kvorum.sim.judge;

import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.Member;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.raft.ConfState;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Databases;
import dev.kvorum.sim.cluster.FaultLedger;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Judges the steps that members take by themselves.
public final class HealingJudge {
  private final Cluster cluster;

  /// The files that each machine has set aside.
  private final Map<Node, Set<Path>> setAside = new HashMap<>();

  /// A founder that loses power before its first entry is durable has no data, and may return under a new ID.
  private final Set<Long> idsWithData = new HashSet<>();

  private final Map<Node, Long> defragmentationBegunNanos = new HashMap<>();
  private long defragmentationEndedNanos;
  private final Map<Node, Long> lastIds = new HashMap<>();
  private long clusterId;

  public HealingJudge(Cluster cluster) {
    this.cluster = cluster;
  }

  public void started(Node node, Member member) {
    if (!idsWithData.isEmpty() && clusterId != member.clusterId()) {
      cluster.found(
          "one cluster", "%s runs in cluster %x, beside %x".formatted(node.name(), member.clusterId(), clusterId));
    }
    clusterId = member.clusterId();
    if (!cluster.ledger().isLost(member.memberId())) {
      lastIds.put(node, member.memberId());
    } else if (!cluster.ledger().isRemovedByOperator(lastIds.getOrDefault(node, 0L))) {
      // Without a successor, an old directory starts only to hear of its removal.
      cluster.found("no ID is reused", "%s runs as %x, whose data was lost".formatted(node.name(), node.id()));
    }
    checkSetAside(node);
  }

  /// Member `applier` has applied an entry. The two configurations are mostly the same.
  public void configured(long applier, ConfState before, ConfState after) {
    idsWithData.add(applier);
    if (!cluster.scenario().selfHeals() || before.equals(after)) {
      return;
    }
    FaultLedger ledger = cluster.ledger();
    boolean hasRemovedVoter =
        before.voters().stream().anyMatch(id -> !after.voters().contains(id) && !ledger.isRemovedByOperator(id));
    // A leader takes a learner that it has never reached for a read replica, so one may join in a replica's place.
    long joining = after.learners().stream().filter(id -> !ledger.isAddedByOperator(id)).count() - replicaPlaces();
    if (joining > (hasRemovedVoter ? 0 : 1)) {
      cluster.found("one at a time", "the members change from " + before + " to " + after);
    }
    for (Node node : cluster.nodes()) {
      long id = node.id();
      if (node.isReadReplica() && after.voters().contains(id) && !before.voters().contains(id)) {
        cluster.found("a replica never votes", node.name() + " is promoted");
      }
      boolean hasIntactData = idsWithData.contains(id) && ledger.isIntact(id);
      if (before.voters().contains(id) && !after.voters().contains(id) && hasIntactData) {
        cluster.found("no false alarm", node.name() + " is removed, although its data is intact");
      }
    }
  }

  /// `--max-learners` has one place for a joining voter. The others are for read replicas, even before these exist.
  private int replicaPlaces() {
    return cluster.nodes().stream().mapToInt(node -> node.config().cluster().learnersMax()).max().orElseThrow() - 1;
  }

  public void defragmentationBegun(Node node) {
    defragmentationBegunNanos.put(node, cluster.scheduler().now());
  }

  public void reported(Node node, HealingEvent event) {
    FaultLedger ledger = cluster.ledger();
    switch (event.step()) {
      // The directory of a removed member is outdated once a second process has joined in its place.
      case DAMAGE_FOUND, DATA_DELETED ->
          requireCause(ledger.isDamaged(node.id()) || ledger.isRemovedByOperator(node.id()), node, event);
      case HASH_MISMATCH -> requireCause(ledger.hasAnyChangedCanary(), node, event);
      case SLOW_LEADER -> requireCause(ledger.wasSlowed(node.id()), node, event);
      case DISABLED -> requireCause(false, node, event);
      case FOUNDED -> cluster.logs().founding();
      case SET_ASIDE -> recordSetAside(node);
      case DEFRAGMENTED -> {
        if (!cluster.configurations().newest().voters().contains(node.id())) {
          return; // it is in no quorum, and a voter waits neither for a removed member nor for a possible read replica
        }
        if (defragmentationBegunNanos.getOrDefault(node, 0L) < defragmentationEndedNanos) {
          cluster.found("one at a time", node.name() + " has begun to defragment before another member had finished");
        }
        defragmentationEndedNanos = cluster.scheduler().now();
      }
      default -> {}
    }
  }

  private void requireCause(boolean hasCause, Node node, HealingEvent event) {
    if (!hasCause) {
      cluster.found("no false alarm", node.name() + " reports " + event.step().label() + ": " + event.why());
    }
  }

  private void recordSetAside(Node node) {
    checkSetAside(node);
    SimDisk disk = node.disk().copy();
    Set<Path> files = setAsideFiles(node, disk);
    disk.restart(Survival.NOTHING, new SplittableRandom(0));
    files.retainAll(setAsideFiles(node, disk)); // only durable names count
    if (files.size() <= setAside.getOrDefault(node, Set.of()).size()) {
      cluster.found("set-aside data is kept", node.name() + " has kept no file");
    }
    if (cluster.configurations().newest().voters().contains(node.id())) {
      cluster.found("set-aside data is kept", node.name() + " gives up its data while its ID is a voter");
    }
    setAside.put(node, files);
    cluster.ledger().lost(node.id());
  }

  public void checkSetAside(Node node) {
    Set<Path> kept = setAside.get(node);
    if (kept != null && !setAsideFiles(node, node.disk().copy()).containsAll(kept)) {
      cluster.found("set-aside data is kept", node.name() + " has deleted one of " + kept);
    }
  }

  /// The simulator is about to replace the machine's whole volume.
  public void wiping(Node node) {
    checkSetAside(node);
    setAside.remove(node);
  }

  /// @param disk a copy, which does not have the faults of the machine's disk
  private static Set<Path> setAsideFiles(Node node, SimDisk disk) {
    try {
      return new TreeSet<>(Databases.filesBelow(disk, node.config().dataDir().resolve(SetAside.NAME)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
