package dev.kvorum.sim.backup;

import dev.kvorum.raft.ConfState;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.cluster.Clone;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Scheduler;
import java.util.List;
import java.util.SplittableRandom;

/// What a random run with a backup adds: faults of the store, jumps of the clock, and the final checks.
public final class BackupRun {
  private static final long SECOND = 1_000_000_000L;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final SimBackup backup;
  private final long faultNanosMax;

  /// Call it before the members start.
  public BackupRun(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.backup =
        new SimBackup(cluster, random.split(), BackupPlan.draw(random, cluster.scenario()), new MemoryStore());
    this.faultNanosMax = SECOND << random.nextInt(5);
    cluster.count("run: backup");
    scheduler.after(0, this::changeFault);
    scheduler.after(0, this::checkMembers);
  }

  private void changeFault() {
    if (cluster.isHealing() || random.nextInt(4) > 0) {
      backup.inject(StoreFault.NONE, cluster.nodes());
    }
    if (cluster.isHealing()) {
      return;
    }
    Node leader = cluster.leader();
    if (random.nextBoolean()) {
      StoreFault fault = StoreFault.values()[random.nextInt(1, StoreFault.values().length)];
      backup.inject(fault, leader == null || random.nextBoolean() ? cluster.nodes() : List.of(leader));
      cluster.count("fault: store " + fault);
    } else if (leader != null && random.nextInt(16) == 0) {
      leader.clock().jump(random.nextLong(-100_000, 100_000) << random.nextInt(10));
      cluster.count("fault: wall clock of the shipping member");
    }
    scheduler.after(random.nextLong(faultNanosMax), this::changeFault);
  }

  private void checkMembers() {
    cluster.nodes().forEach(backup::checkMember);
    scheduler.after(backup.plan().options().intervalNanos(), this::checkMembers);
  }

  /// After the recovery phase. Advances the simulated time.
  public void examine(Memory memory) {
    backup.inject(StoreFault.NONE, cluster.nodes());
    scheduler.runUntil(() -> false, scheduler.now() + StoreConnection.LATE_NANOS_MAX);
    List<String> problems = backup.examine(memory).problems();
    if (!problems.isEmpty()) {
      cluster.found(RestoreJudge.NAME, String.join("\n    ", problems));
    }
    if (cluster.finding() == null && cluster.leader() != null && random.nextBoolean()) {
      ConfState members = cluster.configurations().newest();
      boolean isAlone = members.voters().size() + members.learners().size() == 1; // a copy waits for replicas, too
      backup.checkClone(isAlone ? Clone.Kind.values()[random.nextInt(Clone.Kind.values().length)] : Clone.Kind.FORCED);
    }
  }
}
