package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.ServiceRegistration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

@EtcdTest
@Timeout(60)
class ShutdownTest {
  /// Has the first phase to stop, and a leader of each kind.
  static class Application implements SmartLifecycle {
    final List<String> steps = new CopyOnWriteArrayList<>();
    final CountDownLatch leaders = new CountDownLatch(3);
    private final Etcd etcd;
    private volatile boolean isRunning;

    Application(Etcd etcd) {
      this.etcd = etcd;
    }

    @Bean
    LeaderSelector selector() {
      return LeaderSelector.start(etcd, "leaders/task", "a", held -> {
        leaders.countDown();
        held.lost().join();
        steps.add("task ends");
      });
    }

    @Bean
    ServiceRegistration registration() {
      return ServiceRegistration.register(etcd, "services/orders", "127.0.0.1:1");
    }

    @Bean
    LockRegistryLeaderInitiator initiator(EtcdLockRegistry locks) {
      return new LockRegistryLeaderInitiator(locks, new DefaultCandidate("a", "lock"));
    }

    @EventListener(OnGrantedEvent.class)
    void granted() {
      leaders.countDown();
    }

    @EventListener
    void revoked(OnRevokedEvent event) {
      steps.add(event.getRole() + " ends with " + count("services/") + " registrations");
    }

    @Override
    public void start() {
      isRunning = true;
    }

    @Override
    public void stop() {
      steps.add("beans stop with " + count("") + " keys");
      isRunning = false;
    }

    @Override
    public boolean isRunning() {
      return isRunning;
    }

    /// On another thread, because Spring's initiator interrupts its own.
    private long count(String prefix) {
      return CompletableFuture.supplyAsync(() -> etcd.keys().get(KeyRange.prefix(prefix)).count()).join();
    }
  }

  @Test
  void registrationsEndFirstThenLeadersThenBeans(EtcdMember member) throws Exception {
    member.slowDisk(Duration.ofMillis(20));
    Application application;
    try (var app =
        start(member.endpoint(), context -> context.registerBean(Application.class), "etcd.leader.role=election")) {
      application = app.bean(Application.class);
      application.leaders.await();
    }
    assertThat(application.steps)
        .containsExactlyInAnyOrder(
            "task ends", "election ends with 0 registrations", "lock ends with 0 registrations",
            "beans stop with 0 keys")
        .endsWith("beans stop with 0 keys");
  }
}
