package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// All members pause for longer than the leases' TTL, as when their machine is suspended. No lease could be renewed
/// meanwhile, so none may expire.
final class Stalls implements Trial {
  private static final int TTL_SECONDS = 4;
  private static final long STALL_NANOS = TTL_SECONDS * 1_500_000_000L;

  @Override
  public String run(Stage stage) {
    SplittableRandom random = stage.random();
    try (Cluster cluster = stage.start(stage.programs());
        Load load = Load.begin(cluster, random, TTL_SECONDS)) {
      for (int i = 0; i < stage.times(); i++) {
        load.goOn(random.nextLong(TTL_SECONDS * 1_000_000_000L));
        cluster.nodes().forEach(Node::pause);
        load.goOn(STALL_NANOS);
        List<Node> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, new java.util.Random(random.nextLong()));
        order.forEach(Node::resume);
        var _ = load.awaitService(System.nanoTime());
      }
      load.goOn(2 * TTL_SECONDS * 1_000_000_000L); // until what was to run out has
      return "all members stood still %d times for %.0f s, leases of %d s lived on; %s"
          .formatted(stage.times(), STALL_NANOS / 1e9, TTL_SECONDS, load.judge());
    }
  }
}
