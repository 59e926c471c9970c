package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerState.Program;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class PeerMonitorTest {
  private static final PeerMethod<StatusQuery, MemberStatus> FUTURE =
      new PeerMethod<>("future", StatusQuery.parser(), MemberStatus.parser());

  @TempDir Path directory;

  private LiveCluster found() throws Exception {
    long tickNanos = TimeUnit.MILLISECONDS.toNanos(20); // a round of the monitor takes five ticks
    return LiveCluster.found(
        directory, 2, config -> config.withRaft(raft -> raft.withLeaderPriority(7).withTickNanos(tickNanos)));
  }

  private static PeerState await(LiveCluster cluster, Predicate<PeerState> condition) throws Exception {
    AtomicReference<PeerState> seen = new AtomicReference<>();
    long id = cluster.members.getLast().member.memberId();
    Await.until(
        "the state of the peer",
        () -> {
          seen.set(cluster.members.getFirst().member.peerView().of(id));
          return condition.test(seen.get());
        });
    return Objects.requireNonNull(seen.get());
  }

  @Test
  void aMemberAnnouncesItsMethodsWithItsReport() throws Exception {
    try (LiveCluster cluster = found()) {
      PeerState peer = await(cluster, one -> one.report().getFitness() == Fitness.HEALTHY);

      assertThat(peer.program()).isEqualTo(Program.KVORUM);
      assertThat(peer.methods()).contains("status", "placement", "renew-leases");
      assertThat(peer.lacks(FUTURE)).isTrue();
      assertThat(peer.report().getPriority()).isEqualTo(7);
      assertThat(peer.link().roundTripNanos()).isPositive();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ETCD, ETCD, false, NO_REPORTS",
    "WITHOUT_REPORTS, OLDER_KVORUM, false, NO_REPORTS",
    "WITHOUT_ANNOUNCEMENTS, OLDER_KVORUM, true, HEALTHY"
  })
  void aMemberIsRecognizedAfterEachChangeOfItsProgram(
      OlderPeer older, Program program, boolean takesBatches, Fitness fitness) throws Exception {
    try (LiveCluster cluster = found()) {
      await(cluster, one -> one.program() == Program.KVORUM);

      cluster.network.carriesNotes = false;
      cluster.network.interceptor = older::imitate;
      long changedNanos = await(cluster, one -> one.program() == program).askedNanos();
      PeerState peer =
          await(cluster, one -> one.askedNanos() != changedNanos && one.report().getFitness() == fitness);
      assertThat(peer.methods().contains("renew-leases")).isEqualTo(takesBatches);
      assertThat(peer.lacks(FUTURE)).isTrue();

      cluster.network.interceptor = UnaryOperator.identity();
      await(cluster, one -> one.program() == Program.KVORUM && one.report().getFitness() == Fitness.HEALTHY);
    }
  }

  @Test
  void aMemberIsAskedOnlyWhileItsNotesAreMissing() throws Exception {
    try (LiveCluster cluster = found()) {
      AtomicInteger answers = new AtomicInteger();
      cluster.network.answerListener = answer -> answers.addAndGet(answer instanceof MemberStatus ? 1 : 0);

      Await.until("a change without a question", () -> isToldOfPut(cluster, answers));

      cluster.network.carriesNotes = false;
      int before = answers.get();
      Await.until("questions", () -> answers.get() > before + 4);
      assertThat(await(cluster, one -> one.link().isUp()).hasAnswered()).isTrue();

      cluster.network.carriesNotes = true;
      Await.until("a change without a question", () -> isToldOfPut(cluster, answers));
    }
  }

  private static boolean isToldOfPut(LiveCluster cluster, AtomicInteger answers) throws Exception {
    int before = answers.get();
    for (int i = 0; i < 3; i++) {
      cluster.members.getLast().put("key", "value");
      long index = cluster.members.getLast().member.appliedIndex();
      await(cluster, one -> one.report().getAppliedIndex() >= index);
    }
    return answers.get() == before;
  }

  @Test
  void aMemberOutOfReachCountsAsWhatItWas() throws Exception {
    try (LiveCluster cluster = found()) {
      await(cluster, one -> one.report().getFitness() == Fitness.HEALTHY);

      cluster.members.getLast().close();
      PeerState peer = await(cluster, one -> !one.link().isUp() && !one.hasAnswered());

      assertThat(peer.serves(PeerMonitor.REPORT)).isTrue();
      assertThat(peer.report().getFitness()).isEqualTo(Fitness.UNKNOWN);
      assertThat(peer.lastReport().getPriority()).isEqualTo(7);
    }
  }

  @Test
  void aStrangerNeitherServesNorLacksAMethod() {
    PeerState stranger = PeerView.EMPTY.of(1);

    assertThat(stranger.serves(PeerMonitor.STATUS)).isFalse();
    assertThat(stranger.lacks(PeerMonitor.STATUS)).isFalse();
  }
}
