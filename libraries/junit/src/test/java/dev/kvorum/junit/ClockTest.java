package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult.Status;

@EtcdTest
class ClockTest {
  private static void assertManual(EtcdCluster cluster) {
    assertThatIllegalStateException().isThrownBy(cluster::endpoints).withMessageContaining("manual clock");
  }

  @Test
  void aLeaseEndsByTheClock(Etcd etcd, EtcdClock clock) {
    Duration start = clock.elapsed();
    etcd.keys().run(Put.of("key", "value").lease(etcd.leases().grant(Duration.ofHours(1)).id()));

    clock.advance(Duration.ofMinutes(59));
    assertThat(etcd.keys().get("key")).isPresent();
    clock.advance(Duration.ofMinutes(2));

    assertThat(etcd.keys().get("key")).isEmpty();
    assertThat(clock.elapsed().minus(start)).isEqualTo(Duration.ofMinutes(61));
  }

  @Test
  @EtcdTest(members = 3)
  void aCutOffLeaderIsReplacedByTheClock(EtcdCluster cluster, EtcdClock clock) {
    EtcdMember first = cluster.leader();
    first.cutOff();

    clock.advance(Duration.ofSeconds(10));

    assertThat(first.isLeader()).isFalse();
    assertThat(cluster.leader()).isNotSameAs(first);
  }

  @Test
  void timeIsRealUnlessTheTestAsksForTheClock(EtcdCluster cluster) {
    assertThat(cluster.endpoints()).hasSize(1);
  }

  @Test
  @EtcdTest(manualClock = true)
  void theAttributeAsksForTheClock(EtcdCluster cluster) {
    assertManual(cluster);
  }

  @Nested
  class WithTheClockInALifecycleMethod {
    @AfterEach
    void advance(EtcdClock clock) {
      clock.advance(Duration.ofSeconds(1));
    }

    @Test
    void theClockIsManual(EtcdCluster cluster) {
      assertManual(cluster);
    }

    @Nested
    class Inside {
      @Test
      void theClockIsManualToo(EtcdCluster cluster) {
        assertManual(cluster);
      }
    }
  }

  @EtcdTest
  static class InConstructor {
    InConstructor(EtcdClock clock) {
      assertThat(clock).isNotNull();
    }

    @Test
    void manual(EtcdCluster cluster) {
      assertManual(cluster);
    }
  }

  @EtcdTest(perClass = true, manualClock = true)
  static class PerClass {
    @Test
    void manual(EtcdClock clock) {
      clock.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void aConstructorOrAClassCanAskForTheClock() {
    Launch.of(InConstructor.class).assertPassed(1);
    Launch.of(PerClass.class).assertPassed(1);
  }

  @Test
  void aTestWithTheClockIsAbortedIfTheMembersAreInAnotherProcess() {
    for (Class<?> tests : new Class<?>[] {InConstructor.class, PerClass.class}) {
      assertThat(Launch.on("child", tests).messages(Status.ABORTED))
          .singleElement()
          .asString()
          .contains("a manual clock needs embedded members", "Java 21");
    }
  }
}
