package dev.kvorum.sim.cluster;

import dev.kvorum.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// What a run adds for a cluster across zones: leader priorities, and links that stay cut or flap during the faults.
public final class Zones {
  private static final long SECOND = 1_000_000_000L;
  private static final int PRIORITIES_ONE_IN = 3;
  private static final int LINK_FAULTS_ONE_IN = 3;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Map<Node, Long> priorities = new HashMap<>();

  /// Call it before the members start.
  public Zones(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    if (random.nextInt(PRIORITIES_ONE_IN) == 0) {
      cluster.count("run: leader priorities");
      cluster.prioritize(node -> priorities.computeIfAbsent(node, this::drawPriority));
    }
  }

  private long drawPriority(Node node) {
    return node.isReadReplica() ? 0 : random.nextLong(3);
  }

  public void beginLinkFaults() {
    if (random.nextInt(LINK_FAULTS_ONE_IN) == 0) {
      after(random.nextLong(4 * SECOND), this::nextFault);
    }
  }

  private void after(long nanos, Runnable action) {
    scheduler.after(
        nanos,
        () -> {
          if (!cluster.isHealing()) {
            action.run();
          }
        });
  }

  private void nextFault() {
    List<Cut> cuts = drawCuts();
    if (cuts.isEmpty()) {
      after(SECOND, this::nextFault);
    } else if (random.nextBoolean()) {
      cluster.count("fault: lasting cut");
      flap(cuts, 4 * SECOND << random.nextInt(4), 0, 1);
    } else {
      cluster.count("fault: flapping link");
      flap(cuts, SECOND / 4 << random.nextInt(6), SECOND / 4 << random.nextInt(7), 2 + random.nextInt(8));
    }
  }

  private record Cut(Node from, Node to) {}

  /// Mostly one link of the leader, in one or both directions.
  private List<Cut> drawCuts() {
    List<Node> nodes = new ArrayList<>(cluster.members());
    List<Cut> cuts = new ArrayList<>();
    for (int left = random.nextInt(3) > 0 ? 1 : nodes.size() - 1; left > 0 && nodes.size() > 2; left--) {
      Collections.shuffle(nodes, random);
      Node leader = cluster.leader();
      Node one = leader != null && leader != nodes.getLast() && cuts.isEmpty() ? leader : nodes.getFirst();
      int directions = random.nextInt(4);
      if (directions != 0) {
        cuts.add(new Cut(one, nodes.getLast()));
      }
      if (directions != 1) {
        cuts.add(new Cut(nodes.getLast(), one));
      }
    }
    return cuts;
  }

  private void flap(List<Cut> cuts, long downNanos, long upNanos, int times) {
    cuts.forEach(cut -> cluster.network().cutLastingly(cut.from().address(), cut.to().address()));
    after(downNanos, cluster.network()::mendLastingCuts);
    after(downNanos + upNanos + 1, times > 1 ? () -> flap(cuts, downNanos, upNanos, times - 1) : this::nextFault);
  }
}
