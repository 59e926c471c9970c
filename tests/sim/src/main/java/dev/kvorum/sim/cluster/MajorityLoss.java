package dev.kvorum.sim.cluster;

import dev.kvorum.member.host.HealingStep;
import dev.kvorum.raft.ConfState;
import dev.kvorum.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;

/// The last step of a self-healing run: so many members lose data that the others are no majority. The judge *waits in
/// doubt* requires that the membership stays as it is, and that a member reports why it waits. Read replicas stay
/// healthy, and must not make up a majority.
record MajorityLoss(Cluster cluster, SplittableRandom random) {
  private static final long WAIT_NANOS = 9_000_000_000L;

  void play() {
    List<Node> victims = new ArrayList<>(cluster.voterMachines());
    if (victims.size() < 2) {
      return;
    }
    victims.remove(random.nextInt(Math.min(3, victims.size()))); // the survivor is on every member's list
    Collections.shuffle(victims, random);
    ConfState before = cluster.configurations().newest();
    Set<HealingStep> steps = EnumSet.noneOf(HealingStep.class);
    cluster.onHealingStep((node, event) -> steps.add(event.step()));
    if (!inject(victims.subList(0, (cluster.voterMachines().size() + 1) / 2))) {
      return;
    }
    Scheduler scheduler = cluster.scheduler();
    scheduler.runUntil(() -> false, scheduler.now() + WAIT_NANOS);
    scheduler.runUntil(() -> steps.contains(HealingStep.WAITING), scheduler.now() + 10 * WAIT_NANOS);
    if (!before.equals(cluster.configurations().newest()) || !steps.contains(HealingStep.WAITING)) {
      cluster.found("waits in doubt", "without a healthy majority, the members have taken the steps " + steps);
    }
  }

  private boolean inject(List<Node> victims) {
    List<Volume> volumes = victims.stream().map(node -> new Volume(cluster, node)).toList();
    switch (random.nextInt(3)) {
      case 0 -> {
        cluster.count("end: majority wiped");
        volumes.forEach(Volume::wipe);
        if (random.nextBoolean()) {
          cluster.network().partition(
              victims.stream().map(Node::address).toList(),
              cluster.members().stream().filter(node -> !victims.contains(node)).map(Node::address).toList());
        }
      }
      case 1 -> {
        cluster.count("end: majority quarantined");
        for (Node node : victims) {
          cluster.ledger().damaged(node.id());
          Objects.requireNonNull(node.member()).damage().found("a finding of the simulator");
        }
      }
      default -> {
        if (!volumes.getFirst().changeCanaryAndChecksums()) {
          return false;
        }
        cluster.count("end: majority disagrees");
        volumes.stream().skip(1).forEach(Volume::wipe);
        return volumes.size() > 1;
      }
    }
    return true;
  }
}
