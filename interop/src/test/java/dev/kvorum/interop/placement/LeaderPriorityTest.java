package dev.kvorum.interop.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The first of three members has `--leader-priority`.
@LongTier
class LeaderPriorityTest {
  private static final Program OURS = Program.underTest();

  /// A transfer by priority is due after ten election timeouts.
  private static final Duration TWICE_THE_WAIT = Duration.ofSeconds(20);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  static List<Program> olderPrograms() {
    return List.of(RealPrograms.etcd(), RealPrograms.version020());
  }

  private Cluster newCluster() {
    return new Cluster(directory, Conditions.NONE);
  }

  private static void preferFirst(Node node) {
    if (node.name().equals("m0")) {
      node.addFlags(List.of("--leader-priority=1"));
    }
  }

  private static void awaitLeader(Cluster cluster, Node node) {
    Await.until(node + " leads", () -> node.equals(cluster.leaderNow()));
  }

  @Test
  void thePreferredMemberLeadsAfterARollingRestart() {
    try (Cluster cluster = newCluster()) {
      cluster.found(List.of(OURS, OURS, OURS), LeaderPriorityTest::preferFirst);
      Node preferred = cluster.nodes().getFirst();
      awaitLeader(cluster, preferred);

      for (Node node : cluster.nodes().reversed()) { // in the order of a StatefulSet
        node.stop();
        node.start();
        node.awaitReady();
      }

      assertThat(cluster.leader()).isNotEqualTo(preferred);
      long restartedNanos = System.nanoTime();
      awaitLeader(cluster, preferred);
      System.out.printf("the preferred member leads %.1f s later%n", (System.nanoTime() - restartedNanos) / 1e9);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPriorityMovesTheLeaderToAndFromTheLastRelease(boolean prefersRelease) {
    Program release = RealPrograms.lastRelease();
    try (Cluster cluster = newCluster()) {
      List<Program> programs = prefersRelease ? List.of(release, OURS, OURS) : List.of(OURS, release, release);
      cluster.found(programs, LeaderPriorityTest::preferFirst);
      Node preferred = cluster.nodes().getFirst();
      preferred.stop();
      Node other = cluster.leader();
      preferred.start();
      awaitLeader(cluster, preferred);
      assertThat(preferred.output()).contains("received MsgTimeoutNow from " + Long.toHexString(other.id()));
    }
  }

  @ParameterizedTest
  @MethodSource("olderPrograms")
  void aPriorityMovesNothingInAMixedClusterButAStopHandsOver(Program older) {
    try (Cluster cluster = newCluster()) {
      cluster.found(List.of(OURS, OURS, older), LeaderPriorityTest::preferFirst);
      Node leader = cluster.nodes().get(1);
      // An operator's choice would hold against the priority in any cluster, so the older member hands over.
      cluster.lead(cluster.nodes().getLast());
      cluster.lead(leader);
      long term = leader.requireStatus().getRaftTerm();

      Await.pause(TWICE_THE_WAIT.toNanos());

      assertThat(cluster.leader()).isEqualTo(leader);
      assertThat(leader.requireStatus().getRaftTerm()).isEqualTo(term);
      leader.stop();
      Node successor = cluster.leader();
      assertThat(successor.requireStatus().getRaftTerm()).isEqualTo(term + 1);
      assertThat(successor.output()).contains("received MsgTimeoutNow from " + Long.toHexString(leader.id()));
    }
  }
}
