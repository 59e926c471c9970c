package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Network;
import dev.kvorum.rig.Node;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Members are killed, or stand still, or are cut off from the others, while the product's own Java client is in use.
/// Its users must be told the truth about each request, every change once, and lose no lease.
///
/// @param isNetworked whether members have hosts of their own, as cutting them off takes
record Clients(boolean isNetworked) implements Trial {
  /// What may happen to the leader, or to another member.
  private enum Harm {
    KILL,
    PAUSE,
    CUT_OFF
  }

  /// Longer than the harm done to any member.
  private static final Duration TTL = Duration.ofSeconds(10);

  private static final long HARM_NANOS_MAX = 6_000_000_000L;

  @Override
  public String run(Stage stage) {
    if (!isNetworked) {
      try (Cluster cluster = stage.start(stage.programs())) {
        return run(stage, cluster, null);
      }
    }
    try (Network network = new Network(stage.members());
        Cluster cluster = stage.cluster(List.of(), network::host)) {
      cluster.found(stage.programs(), _ -> {});
      return run(stage, cluster, network);
    }
  }

  private static String run(Stage stage, Cluster cluster, @Nullable Network network) {
    SplittableRandom random = stage.random();
    Harm[] harms = network == null ? new Harm[] {Harm.KILL, Harm.PAUSE} : Harm.values();
    try (ClientLoad load = new ClientLoad(cluster, random, TTL)) {
      for (int i = 0; i < stage.times(); i++) {
        load.goOn(random.nextLong(1_000_000_000L));
        List<Node> nodes = cluster.nodes();
        Node node = random.nextInt(3) > 0 ? cluster.leader() : nodes.get(random.nextInt(nodes.size()));
        long nanos = random.nextLong(HARM_NANOS_MAX);
        switch (harms[i % harms.length]) {
          case KILL -> {
            node.kill();
            load.goOn(nanos);
            node.start();
          }
          case PAUSE -> {
            node.pause();
            load.goOn(nanos);
            node.resume();
          }
          case CUT_OFF -> {
            Objects.requireNonNull(network).cut(node, cluster.allExcept(node));
            load.goOn(nanos);
            network.heal();
          }
        }
        nodes.forEach(Node::awaitReady);
        load.awaitRevisions(10);
      }
      return "%d times a member was away; %s".formatted(stage.times(), load.judge());
    }
  }
}
