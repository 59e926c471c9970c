package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /// All members of the release are killed when the founder has logged the step.
  @ParameterizedTest
  @ValueSource(strings = {"pledged", "successor_founded", "promoted"})
  void aRestoreThatTheReleaseHasBegunIsFinished(String step) throws IOException {
    Program release = RealPrograms.lastRelease();
    try (HealingCluster healing = new HealingCluster(directory, release, "--cluster-commands")) {
      List<Node> nodes = healing.growTo(3);
      String snapshot = directory.resolve("saved.db").toString();
      nodes.getFirst().put("before", 1);
      Commands.run(etcdctl(release, nodes.subList(0, 1), "snapshot", "save", snapshot));
      nodes.getFirst().put("after", 1);
      String[] restore = {"cluster", "restore", "--snapshot", snapshot, "--yes"};
      Process begun = Commands.builder(etcdctl(release, nodes, restore)).start();
      try {
        nodes.getFirst().awaitOutput("\"healing-step\":\"" + step);
      } finally {
        begun.destroyForcibly();
      }
      healing.kill();
      for (Node node : nodes) {
        node.exchange(SERVER);
        node.start();
      }

      healing.awaitHealthy();

      Await.slowly(
          "all members have the restored data",
          () -> nodes.stream().allMatch(BesideLastReleaseTest::isRestored));
      assertThat(Commands.run(etcdctl(SERVER, nodes, restore))).contains("is complete");
      assertThat(Commands.run(etcdctl(SERVER, nodes, "get", "--prefix", "", "--keys-only")).strip())
          .isEqualTo("before");
    }
  }

  private static boolean isRestored(Node node) {
    StatusResponse status = node.status();
    return status != null && status.getHeader().getRevision() >= 1_000_000_000;
  }

  private static List<String> etcdctl(Program program, List<Node> nodes, String... words) {
    String endpoints = nodes.stream().map(Node::clientUrl).collect(Collectors.joining(","));
    String tool = program.executable().resolveSibling("etcdctl").toString();
    return Stream.concat(Stream.of(tool, "--endpoints=" + endpoints), Stream.of(words)).toList();
  }

  private static void restartAs(HealingCluster healing, Node node, Program program) {
    node.restartAs(program);
    healing.awaitHealthy();
  }
}
