package dev.kvorum.interop.trial;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Members of this build and of the last release in one self-healing cluster. A [Load] judges what its clients see.
@LongTier
class BesideLastReleaseTest {
  private static final Program SERVER = Program.underTest();
  private static final int LEASE_SECONDS = 20;
  private static final int WRITES = 50;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  /// Each member leads when it is stopped, so each version hands over to the other.
  @SeededTest
  void aClusterMovesForwardAndBack(long seed) {
    Program release = RealPrograms.lastRelease();
    try (HealingCluster healing = new HealingCluster(directory, release)) {
      List<Node> nodes = healing.growTo(3);
      try (Load load = Load.begin(healing, new SplittableRandom(seed), LEASE_SECONDS)) {
        for (Program next : List.of(SERVER, release)) {
          for (Node node : nodes) {
            healing.lead(node);
            load.awaitWrites(WRITES);
            restartAs(healing, node, next);
          }
        }
        System.out.println(load.judge());
      }
    }
  }

  @SeededTest
  void aLeaderOfEachVersionReplacesAWipedMemberOfTheOther(long seed) {
    try (HealingCluster healing = new HealingCluster(directory, RealPrograms.lastRelease())) {
      List<Node> pair = healing.growTo(3).subList(0, 2);
      restartAs(healing, pair.getFirst(), SERVER);
      try (Load load = Load.begin(healing, new SplittableRandom(seed), LEASE_SECONDS)) {
        for (List<Node> roles : List.of(pair, pair.reversed())) {
          healing.lead(roles.getFirst());
          load.awaitWrites(WRITES);
          Node wiped = roles.getLast();
          long oldId = wiped.id();
          HealingCluster.restartEmpty(List.of(wiped));
          healing.awaitReplaced(wiped, oldId);
        }
        System.out.println(load.judge());
      }
    }
  }

  private static void restartAs(HealingCluster healing, Node node, Program program) {
    node.restartAs(program);
    healing.awaitHealthy();
  }
}
