package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The leader is killed, again and again, and comes back a little later.
final class Kills implements Trial {
  /// Few entries between two snapshots, so that members also come back from these.
  private static final String[] FLAGS = {"--snapshot-count=1000", "--snapshot-catchup-entries=500"};

  @Override
  public String run(Stage stage) {
    SplittableRandom random = stage.random();
    List<Long> outages = new ArrayList<>();
    try (Cluster cluster = stage.start(stage.programs(), FLAGS);
        Load load = Load.begin(cluster, random, 10)) {
      for (int i = 0; i < stage.times(); i++) {
        load.goOn(random.nextLong(1_000_000_000L));
        Node leader = cluster.leader();
        long killedNanos = System.nanoTime();
        leader.kill();
        if (stage.members() == 1) {
          leader.start();
        }
        outages.add(load.awaitService(killedNanos));
        if (stage.members() > 1) {
          load.goOn(random.nextLong(500_000_000L));
          leader.start();
          leader.awaitReady();
        }
      }
      return "leader killed %d times; without service %s; %s"
          .formatted(stage.times(), Outages.of(outages), load.judge());
    }
  }
}
