package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Network;
import dev.kvorum.rig.Node;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The network between members fails: around the leader, one way, again and again, or a little everywhere. Clients
/// reach all of them throughout.
final class Partitions implements Trial {
  private static final int FLAPS = 10;

  /// What may happen to the leader's connections with all others.
  private enum Fault {
    /// It is alone; the others are more.
    APART,
    /// It is heard by none, and hears all.
    MUTE,
    /// It hears none, and is heard by all.
    DEAF,
    /// It is cut off and back, faster than an election may take.
    FLAPPING,
    /// Of all packets between all members, one in ten is lost.
    LOSSY,
    /// Every packet is a tenth of a second under way.
    LATE,
    /// Every link is as slow as 512 kbit a second.
    NARROW
  }

  @Override
  public String run(Stage stage) {
    SplittableRandom random = stage.random();
    Map<Fault, List<Long>> outages = new EnumMap<>(Fault.class);
    try (Network network = new Network(stage.members());
        Cluster cluster = stage.cluster(List.of(), network::host)) {
      cluster.found(stage.programs(), _ -> {});
      try (Load load = Load.begin(cluster, random, 10)) {
        for (int i = 0; i < stage.times(); i++) {
          load.goOn(random.nextLong(1_000_000_000L));
          Fault fault = Fault.values()[i % Fault.values().length];
          outages.computeIfAbsent(fault, _ -> new ArrayList<>()).add(suffer(fault, network, cluster, load, random));
          load.goOn(random.nextLong(3_000_000_000L));
          network.heal();
          cluster.nodes().forEach(Node::awaitReady);
        }
        return "%d times the leader's network failed; %s; without service%s"
            .formatted(stage.times(), load.judge(), lines(outages));
      }
    }
  }

  /// Each fault for itself: some cost an election and others nothing, so the median of all would tell of neither.
  private static String lines(Map<Fault, List<Long>> outages) {
    StringBuilder text = new StringBuilder();
    outages.forEach((fault, nanos) -> text.append("\n  %-10s%s".formatted(fault, Outages.of(nanos))));
    return text.toString();
  }

  /// @return the time without service, in nanoseconds
  private static long suffer(Fault fault, Network network, Cluster cluster, Load load, SplittableRandom random) {
    Node leader = cluster.leader();
    switch (fault) {
      case APART -> network.cut(leader, cluster.allExcept(leader));
      case MUTE -> cluster.allExcept(leader).forEach(other -> network.cut(leader.host(), other.host()));
      case DEAF -> cluster.allExcept(leader).forEach(other -> network.cut(other.host(), leader.host()));
      case LOSSY -> network.lose(10);
      case NARROW -> network.narrow();
      case LATE -> {
        network.delay();
        load.goOn(1_000_000_000L); // until the queues have filled
      }
      case FLAPPING -> {
        return flap(network, cluster, leader, load, random);
      }
    }
    return load.awaitService(System.nanoTime());
  }

  /// @return the times without service of all flaps together, in nanoseconds
  private static long flap(Network network, Cluster cluster, Node leader, Load load, SplittableRandom random) {
    long outageNanos = 0;
    for (int i = 0; i < FLAPS; i++) {
      network.cut(leader, cluster.allExcept(leader));
      Executor later = CompletableFuture.delayedExecutor(random.nextLong(1_200_000_000L), TimeUnit.NANOSECONDS);
      CompletableFuture<Void> healed = CompletableFuture.runAsync(network::heal, later);
      try {
        outageNanos += load.awaitService(System.nanoTime());
      } finally {
        healed.join();
      }
      load.goOn(random.nextLong(300_000_000L));
    }
    return outageNanos;
  }
}
