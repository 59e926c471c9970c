package dev.kvorum.healing;

import static dev.kvorum.healing.HealingFixtures.HEALING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.member.Extension;
import dev.kvorum.member.LiveCluster;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.request.Caller;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactAtQuotaTest {
  @TempDir Path directory;

  /// The leader asks once in each election timeout, which is longer than the history that it keeps.
  private final AtomicInteger questionsToEtcd = new AtomicInteger();

  private static MemberConfig configure(MemberConfig config) {
    return config
        .withRaft(raft -> raft.withTickNanos(TimeUnit.MILLISECONDS.toNanos(5)))
        .withCluster(cluster -> cluster.withStrictReconfigCheck(false))
        .withBackend(backend -> backend.withQuotaBytes(200_000).withCommitOperations(1))
        .withCompaction(compaction -> compaction.withAtQuotaNanos(TimeUnit.MILLISECONDS.toNanos(30)));
  }

  private List<Extension> extensions(MemberView local, MemberActions actions) {
    if (!local.config().name().equals("etcd")) {
      return HEALING.create(local, actions);
    }
    local.answer(
        PeerMonitor.STATUS,
        (query, reply) -> {
          questionsToEtcd.incrementAndGet();
          reply.refuse(EtcdException.of(GrpcCode.UNIMPLEMENTED, "not found"));
        });
    return List.of();
  }

  private static boolean hasReported(LiveMember live, HealingStep step) {
    return live.healing.stream().anyMatch(event -> event.step() == step);
  }

  @Test
  void nothingIsCompactedWhileAMemberRunsEtcd() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(directory, 1, CompactAtQuotaTest::configure, this::extensions)) {
      LiveMember live = cluster.leader();
      var add = MemberAddRequest.newBuilder().addAllPeerURLs(LiveCluster.urls("etcd")).setIsLearner(true).build();
      LiveMember.ask(reply -> live.member.cluster().memberAdd(add, Caller.LOCAL, reply));
      long etcd = cluster.join("etcd").member.memberId();
      Await.until("the warning", () -> hasReported(live, HealingStep.DISABLED));
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  live.put("k", "v".repeat(10_000));
                }
              })
          .hasMessageContaining("database space exceeded");
      int asked = questionsToEtcd.get();
      Await.until("some checks", () -> questionsToEtcd.get() > asked + 5);
      assertThat(hasReported(live, HealingStep.COMPACTED)).isFalse();

      var remove = MemberRemoveRequest.newBuilder().setID(etcd).build();
      LiveMember.ask(reply -> live.member.cluster().memberRemove(remove, Caller.LOCAL, reply));
      Await.until("the end of the alarm", () -> hasReported(live, HealingStep.ALARM_CLEARED));
      live.put("k", "v");
    }
  }
}
