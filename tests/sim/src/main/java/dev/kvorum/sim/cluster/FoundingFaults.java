package dev.kvorum.sim.cluster;

import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.simdisk.Survival;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The faults while empty members found a self-healing cluster. Half of the runs have only power failures and wipes.
/// The other half have all faults of [Trouble], bad weather, and wipes of a minority at any moment.
final class FoundingFaults {
  private static final long SECOND = 1_000_000_000L;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final Trouble trouble;
  private final SplittableRandom random;
  private final List<Node> wiped = new ArrayList<>();
  private boolean hasStep;

  FoundingFaults(Cluster cluster, Trouble trouble, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.trouble = trouble;
    this.random = random;
    cluster.onHealingStep((node, event) -> hasStep = true);
  }

  /// Starts the machines. Returns when the network is fair, because a founding needs three seconds without a lost call.
  void play() {
    cluster.nodes().forEach(node -> node.startAfter(random.nextLong(SECOND)));
    if (random.nextBoolean()) {
      injectAllKinds();
    } else {
      for (Node node : cluster.nodes()) {
        if (random.nextInt(4) == 0) {
          scheduler.after(random.nextLong(5 * SECOND), () -> interrupt(node));
        }
      }
    }
    cluster.network().heal();
    cluster.network().weather(Weather.FAIR);
  }

  private void interrupt(Node node) {
    if (!hasStep && random.nextBoolean()) {
      cluster.count("fault: wipe before the founding");
      new Volume(cluster, node).wipe();
    } else {
      node.losePower(Survival.RANDOM);
    }
    node.startAfter(random.nextLong(SECOND));
  }

  /// Most faults delay the founding, so each step of it is followed by a fault, too.
  private void injectAllKinds() {
    cluster.count("run: all faults during the founding");
    List<Node> nodes = cluster.nodes();
    // Not the first member: until a second member has entered, it has the only copy of the cluster.
    List<Node> minority = List.copyOf(nodes.subList(nodes.size() - (nodes.size() - 1) / 2, nodes.size()));
    long endNanos = scheduler.now() + 4 * SECOND + random.nextLong(8 * SECOND);
    Runnable inject =
        () -> {
          if (scheduler.now() < endNanos) {
            injectOne(minority);
          }
        };
    cluster.onHealingStep(
        (node, event) -> {
          if (event.step() == HealingStep.FOUNDED) {
            scheduler.after(random.nextLong(1_000_000L << random.nextInt(10)), inject);
          }
        });
    for (int i = random.nextInt(8); i >= 0; i--) {
      scheduler.after(random.nextLong(endNanos - scheduler.now()), inject);
    }
    scheduler.runUntil(() -> cluster.finding() != null, endNanos);
  }

  /// A founder that has not entered yet has no data either, so a second wipe could leave a majority without data.
  /// The wipe of the only founder with data would rightly be followed by another founding.
  private boolean mayWipe(Node node) {
    long intact = cluster.nodes().stream().filter(other -> other != node && other.isIntactVoter()).count();
    boolean isOnlyCopy = intact == 0 && node.isIntactVoter();
    return !isOnlyCopy && (wiped.stream().allMatch(node::equals) || intact > cluster.nodes().size() / 2);
  }

  private void injectOne(List<Node> minority) {
    Node node = minority.isEmpty() || random.nextInt(5) > 0 ? null : minority.get(random.nextInt(minority.size()));
    if (node == null || node.isDiskSpoilt() || !mayWipe(node)) {
      trouble.happen();
    } else {
      wiped.add(node);
      cluster.count("fault: wipe during the founding");
      new Volume(cluster, node).wipe();
      node.startAfter(random.nextLong(SECOND));
    }
  }
}
