package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Await;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;

@EtcdTest
@Timeout(60)
class LeaderTest {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private TestApplication candidate(EtcdMember member, String id) {
    ApplicationListener<?> listener = event -> {
      if (event instanceof AbstractLeaderEvent election) {
        events.add(id + (event instanceof OnGrantedEvent ? " leads " : " leaves ") + election.getRole());
      }
    };
    TestApplication app =
        start(
            member.endpoint(), context -> context.addApplicationListener(listener), "etcd.leader.role=billing",
            "etcd.leader.id=" + id, "etcd.leader.ttl=1h");
    Await.until("a participant", () -> initiator(app).participants().contains(id));
    return app;
  }

  private static EtcdLeaderInitiator initiator(TestApplication app) {
    return app.bean(EtcdLeaderInitiator.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aShutdownOrAYieldWaitsForTheRunningJob(boolean isShutdown, EtcdMember member) throws Exception {
    try (var a = candidate(member, "a"); var b = candidate(member, "b")) {
      assertThat(events.take()).isEqualTo("a leads billing");
      EtcdLeaderInitiator first = initiator(a);
      assertThat(initiator(b).runIfLeader(held -> events.add("wrong job"))).isFalse();

      boolean hasRun = first.runIfLeader(held -> {
        Thread.ofPlatform().start(isShutdown ? a::close : first.getContext()::yield);
        Await.until("the end of the leadership", () -> !first.getContext().isLeader());
        assertThat(CompletableFuture.supplyAsync(() -> first.runIfLeader(later -> {})).join()).isFalse();
        assertThat(initiator(b).participants()).containsExactly("a", "b");
        assertThat(held.isHeld()).isTrue();
        events.add("job ends");
      });

      assertThat(hasRun).isTrue();
      assertThat(events.take()).isEqualTo("job ends");
      assertThat(events.take()).isEqualTo("a leaves billing");
      assertThat(events.take()).isEqualTo("b leads billing");
    }
  }

  @Test
  void aLostLeadershipIsRevokedAndWonAgain(EtcdMember member, Etcd etcd) throws Exception {
    try (var a = candidate(member, "a")) {
      assertThat(events.take()).isEqualTo("a leads billing");
      assertThat(etcd.election("leaders/billing").leader().orElseThrow().text()).isEqualTo("a");
      etcd.leases().list().forEach(etcd.leases()::revoke);
      assertThat(events.take()).isEqualTo("a leaves billing");
      assertThat(events.take()).isEqualTo("a leads billing");
      assertThat(initiator(a).leadership()).isPresent();
    }
  }

  @Test
  void onlyAValidRoleStartsACampaign(EtcdCluster cluster) {
    try (var app = start(cluster)) {
      assertThat(app.context().getBeanNamesForType(EtcdLeaderInitiator.class)).isEmpty();
    }
    assertThatThrownBy(() -> start(cluster, "etcd.leader.role=a/b")).hasMessageContaining("without a slash");
  }
}
