package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `DoctorTrialTest` in `interop` provokes the findings in processes, and runs the printed commands.
class DoctorCommandTest {
  private final Etcdctl tool = new Etcdctl(Kvorum.start());

  @AfterEach
  void stop() {
    tool.close();
  }

  @Test
  void aHealthyMemberHasNoFindings() {
    String release = tool.run("doctor").out().replaceAll("(?s).*Releases: (\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?) .*", "$1");
    String summary = "No findings. Members up: 1 of 1. Voters that may still fail: 0.\n";
    assertThat(tool.run("doctor")).isEqualTo(new Outcome(0, summary + "Releases: " + release + " (default).\n", ""));
    assertThat(tool.run("doctor -w json").out().replaceFirst("\\{\"[0-9a-f]+\":", "{ID:"))
        .isEqualTo(
            "{\"status\":\"ok\",\"members\":1,\"members_up\":1,\"failures_tolerated\":0,\"ignored\":0,\"findings\":[],"
                + "\"unchecked\":[],\"releases\":{ID:\"" + release + "\"}}\n");
    assertThat(tool.run("doctor --ignore slow").err()).contains("unknown code \"slow\"", "slow-disk");
    assertThat(tool.run("doctor -w table").status()).isEqualTo(4);
  }

  @Test
  void theLeaderThePrioritiesAndTheLinksAreShownAndTheLinksHaveMetrics() throws Exception {
    Kvorum cluster = Kvorum.builder().members(3).memberFlag("member-1", "leader-priority", "5").start();
    try (Etcdctl three = new Etcdctl(cluster)) {
      cluster.member("member-2").cutLink(cluster.member("member-3"));
      String expected =
          """
          (?s).*
          Leader: member-1\\. [^\\n]*No voter has a higher priority\\.
          Priorities: member-1=5, member-2=0, member-3=0
          Links and round trips:
            member-1 - member-2: [\\d.]+ ms
            member-1 - member-3: [\\d.]+ ms
            member-2 - member-3: (down|cut)
          """;
      Await.until(() -> three.run("doctor").out(), Await.LONG, () -> three.run("doctor").out().matches(expected));

      String first = Long.toHexString(cluster.member("member-1").id());
      String second = Long.toHexString(cluster.member("member-2").id());
      String third = Long.toHexString(cluster.member("member-3").id());
      assertThat(three.run("doctor -w json").out())
          .contains("\"leader_id\":\"" + first + "\",\"why_leader\":\"", "\"priorities\":{\"" + first + "\":5,")
          .contains("{\"member_id\":\"" + first + "\",\"other_id\":\"" + second + "\",\"state\":\"up\",");
      try (InputStream page = cluster.member("member-2").listen().resolve("/metrics").toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
            .contains("kvorum_peer_link_up{Local=\"" + second + "\",Remote=\"" + third + "\"} 0\n")
            .contains("kvorum_leader_transfers_total{reason=\"priority\"} 0\n");
      }
    }
  }

  @Test
  void theLagOfTheBestReadReplicaIsShown(@TempDir Path directory) {
    String voterUrl = "http://127.0.0.1:" + Ports.reserve();
    String replicaUrl = "http://127.0.0.1:" + Ports.reserve();
    BiFunction<String, String, Kvorum.Builder> member =
        (name, url) ->
            Kvorum.builder().name(name).dataDir(directory.resolve(name)).initialCluster("a=" + voterUrl)
                .listenPeerUrls(url).initialAdvertisePeerUrls(url).flag("max-learners", "2");
    member.apply("a", voterUrl).start().close(); // an automatic founding would wait for callers
    try (Etcdctl voter = new Etcdctl(member.apply("a", voterUrl).initialClusterState("auto").start());
        var _ = member.apply("b", replicaUrl).flag("read-replica", "true").start()) {
      assertThat(voter.run("doctor").out()).contains("\nRead replicas: b. The best, b, is 0 revisions (");
      assertThat(voter.run("doctor -w json").out())
          .contains("\"read_replicas\":{\"names\":[\"b\"],\"best\":\"b\",\"revision\":1,\"lag_revisions\":0,");
    }
  }

  @Test
  void aFailureOfTlsNamesItsFlags() {
    CallException failure = new CallException(GrpcCode.DEADLINE_EXCEEDED, "tls: certificate required", false);
    assertThatThrownBy(new EndpointAnswers(Map.of(), Map.of("10.0.0.1:2379", failure))::first)
        .hasMessageContaining("Check --cacert")
        .hasMessageNotContaining("Check --endpoints");
  }

  @Test
  void theExitStatusTellsFindingsFromAFailureToAsk() {
    String closed = "doctor --endpoints 127.0.0.1:" + Ports.reserve();
    Outcome unanswered = tool.run(closed);
    assertThat(unanswered.status()).isEqualTo(2);
    assertThat(unanswered.err()).contains("cannot examine the cluster", "connection refused", "Check --endpoints");

    Outcome warned = tool.run(closed + "," + tool.endpoint());
    assertThat(warned.status()).isEqualTo(10);
    assertThat(warned.out()).startsWith("WARNING endpoint-down: ");
    assertThat(tool.run(closed + "," + tool.endpoint() + " --ignore endpoint-down").status()).isZero();

    try (Etcdctl other = new Etcdctl(Kvorum.builder().initialClusterToken("other").start())) {
      Outcome critical = tool.run(closed + "," + tool.endpoint() + "," + other.endpoint());
      assertThat(critical.status()).isEqualTo(11);
      assertThat(critical.out()).startsWith("CRITICAL different-clusters: ");
    }
  }

  @Test
  void commandsHaveTheEndpointAndTheUserButNoPassword() {
    tool.run("member add late --learner --peer-urls http://127.0.0.1:" + Ports.reserve());
    List.of("user add root:secret", "user add o'neil:secret", "auth enable").forEach(tool::run);
    assertThat(tool.run("doctor").status()).isEqualTo(2);
    assertThat(tool.run("doctor --user o'neil:secret").out())
        .contains("$ ETCDCTL_ENDPOINTS=" + tool.endpoint() + " etcdctl --user='o'\\''neil' member remove ")
        .contains("needs the root role")
        .doesNotContain("secret");
    assertThat(tool.run("doctor --user root:secret").out()).contains("member remove").doesNotContain("root role");
  }

  @Test
  void manySmallRevisionsAreNotWorthACompaction() {
    assertThat(doctorWhenFull(i -> "heartbeat", i -> "large" + i))
        .contains("A compaction frees only about ", "etcdctl du")
        .doesNotContain("--physical");
  }

  @Test
  void aFewLargeRevisionsAreWorthACompaction() {
    assertThat(doctorWhenFull(i -> "small" + i, i -> "large"))
        .containsPattern("A compaction frees about \\S+ MB")
        .contains("--physical", "alarm disarm");
  }

  @Test
  void aLearnerThatDoesNotAnswerIsNamedBeforeAMoveBack() {
    tool.run("member add silent --learner --peer-urls http://127.0.0.1:" + Ports.reserve());
    assertThat(tool.run("doctor").out())
        .containsPattern("Before a move back .*:\n  Remove learner \\p{XDigit}+ if it is a read replica");
  }

  @Test
  void aFileThatOnlyEtcdWouldFindFullIsNamedWithoutAFinding() {
    Kvorum server = Kvorum.builder().quotaBackendBytes(3 << 20).start();
    try (Etcdctl sparse = new Etcdctl(server)) {
      var keys = server.client().keys();
      IntStream.range(0, 9).forEach(i -> keys.put("large", "v".repeat(300_000)));
      assertThat(sparse.run("compaction --physical 10").status()).isZero();
      Outcome before = sparse.run("doctor");
      assertThat(before.status()).as(before.out()).isZero();
      assertThat(before.out()).contains("Before a move back (otherwise do nothing):\n  Defragment member ");
      assertThat(sparse.run("doctor -w json").out()).contains("\"before_move_back\":[\"Defragment member ");

      assertThat(sparse.run("defrag").status()).isZero();
      assertThat(sparse.run("doctor").out()).doesNotContain("move back");
    }
  }

  @Test
  void freePagesAreNamedAlsoIfTheDataIsNearTheQuota() {
    Kvorum server = Kvorum.builder().quotaBackendBytes(3 << 20).start();
    try (Etcdctl sparse = new Etcdctl(server)) {
      var keys = server.client().keys();
      IntStream.range(0, 290).forEach(i -> keys.put("large" + i % 256, "v".repeat(10_000)));
      assertThat(sparse.run("compaction --physical 291").status()).isZero();
      assertThat(sparse.run("doctor").out()).contains("quota-near").contains("Defragment member ");

      assertThat(sparse.run("defrag").status()).isZero();
      assertThat(sparse.run("doctor").out()).contains("quota-near").doesNotContain("move back");
    }
  }

  private static String doctorWhenFull(IntFunction<String> smallKey, IntFunction<String> largeKey) {
    Kvorum server = Kvorum.builder().quotaBackendBytes(3 << 20).start();
    try (Etcdctl full = new Etcdctl(server)) {
      var keys = server.client().keys();
      IntStream.range(0, 200).forEach(i -> keys.put(smallKey.apply(i), "v"));
      assertThatThrownBy(() -> IntStream.range(0, 200).forEach(i -> keys.put(largeKey.apply(i), "v".repeat(300_000))))
          .hasMessageContaining("database space exceeded");
      return full.run("doctor").out();
    }
  }

  @Test
  void noCommandNeedsALostQuorum() {
    tool.run("member add typo --peer-urls http://127.0.0.1:" + Ports.reserve());
    assertThat(tool.run("doctor").out()).contains("etcdutl recover").doesNotContain("member remove", "even-voters");
  }
}
