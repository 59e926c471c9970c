package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult.Status;

/// Which tests share a cluster, and when a cluster is closed.
class LifecycleTest {
  private static final Set<EtcdCluster> SEEN = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void forgetClusters() {
    SEEN.clear();
  }

  private static void assertClosed(int clusters) {
    assertThat(SEEN).hasSize(clusters);
    for (EtcdCluster cluster : SEEN) {
      assertThatIllegalStateException().isThrownBy(cluster::client).withMessageContaining("closed");
    }
  }

  private static void useEmpty(EtcdCluster cluster) {
    SEEN.add(cluster);
    assertThat(cluster.client().keys().get(KeyRange.all()).count()).isZero();
    cluster.client().keys().put("key", "value");
  }

  @EtcdTest
  static class EveryKind {
    final EtcdCluster ofConstructor;

    EveryKind(EtcdCluster cluster) {
      ofConstructor = cluster;
    }

    @BeforeEach
    @AfterEach
    void around(EtcdCluster cluster, Etcd etcd, EtcdMember member) {
      assertThat(cluster).isSameAs(ofConstructor);
      assertThat(etcd).isSameAs(cluster.client());
      assertThat(cluster.members()).containsExactly(member);
    }

    @Test
    void plain(EtcdCluster cluster) {
      useEmpty(cluster);
    }

    @Test
    @Disabled("the constructor still starts a cluster")
    void disabled() {}

    @RepeatedTest(2)
    void repeated(EtcdCluster cluster) {
      useEmpty(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void parameterized(int number, EtcdCluster cluster) {
      assertThat(number).isPositive();
      useEmpty(cluster);
    }

    @Nested
    class Inner {
      Inner(EtcdCluster cluster) {
        assertThat(cluster).isSameAs(ofConstructor);
      }

      @RepeatedTest(2)
      void nested(EtcdCluster cluster) {
        useEmpty(cluster);
      }
    }
  }

  @Test
  void eachTestSharesAnEmptyClusterWithItsConstructorAndLifecycleMethods() {
    Launch.of(EveryKind.class).assertPassed(7);
    assertClosed(7);
  }

  @EtcdTest(perClass = true)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class PerClass {
    PerClass(EtcdCluster cluster) {
      SEEN.add(cluster);
    }

    @BeforeAll
    static void fill(EtcdCluster cluster) {
      useEmpty(cluster);
    }

    @RepeatedTest(2)
    void reads(Etcd etcd) {
      assertThat(etcd.keys().get("key")).isPresent();
    }

    @Test
    @EtcdTest
    void hasItsOwn(EtcdCluster cluster) {
      useEmpty(cluster);
    }

    @Nested
    class Inner {
      @Test
      void readsToo(Etcd etcd) {
        reads(etcd);
      }
    }

    @AfterAll
    static void stillOpen(Etcd etcd) {
      assertThat(etcd.keys().get("key")).isPresent();
    }
  }

  @Test
  void aClassCanShareOneCluster() {
    Launch.of(PerClass.class).assertPassed(4);
    assertClosed(2);
  }

  @Retention(RetentionPolicy.RUNTIME)
  @EtcdTest(members = 2)
  @interface TwoMembers {}

  @EtcdTest(members = 3)
  abstract static class Parent {}

  static class Annotations extends Parent {
    @Test
    void inherited(EtcdCluster cluster) {
      assertThat(cluster.members()).extracting(EtcdMember::name).containsExactly("member-1", "member-2", "member-3");
    }

    @Test
    @TwoMembers
    void meta(EtcdCluster cluster) {
      assertThat(cluster.members()).hasSize(2);
    }

    @Nested
    @EtcdTest
    class Inner {
      @Test
      void nearest(EtcdCluster cluster) {
        assertThat(cluster.members()).hasSize(1);
      }
    }
  }

  @Test
  void theNearestAnnotationApplies() {
    Launch.of(Annotations.class).assertPassed(3);
  }

  @EtcdTest
  static class Failing {
    static final Set<Backend> BACKENDS = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void remember(EtcdCluster cluster) {
      SEEN.add(cluster);
      BACKENDS.add(cluster.backend());
    }

    @Test
    void failsWithFaults(EtcdMember member) {
      member.fillDisk();
      member.pause();
      throw new AssertionError("expected");
    }

    @Test
    void leavesItsThreadInterrupted() {
      Thread.currentThread().interrupt();
      throw new AssertionError("expected");
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.MILLISECONDS)
    void timesOut() throws InterruptedException {
      new CountDownLatch(1).await();
    }

    @Test
    @Timeout(value = 100, unit = TimeUnit.MILLISECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void timesOutInARequest(EtcdMember member, Etcd etcd) {
      member.pause();
      etcd.keys().put("key", "value");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "child"})
  void aClusterIsClosedAfterAFailureOrATimeout(String server) {
    Failing.BACKENDS.clear();

    Launch launch = Launch.on(server, Failing.class);

    assertThat(launch.messages(Status.FAILED)).hasSize(4).allMatch(text -> text.matches("expected|.*timed out.*"));
    assertThat(launch.results().stream().flatMap(result -> Stream.of(result.getThrowable().get().getSuppressed())))
        .as("JUnit adds the failure of a close to that of the test")
        .allMatch(InterruptedException.class::isInstance);
    assertClosed(4);
    for (Backend backend : Failing.BACKENDS) {
      assertThatIllegalStateException().isThrownBy(backend::compact).withMessageContaining("closed");
    }
  }

  @EtcdTest
  static class FailingConstructor {
    FailingConstructor(EtcdCluster cluster) {
      useEmpty(cluster);
      throw new AssertionError("expected");
    }

    @RepeatedTest(2)
    void neverRuns() {}
  }

  @Test
  void aClusterIsClosedAfterItsConstructorFails() {
    assertThat(Launch.of(FailingConstructor.class).messages(Status.FAILED)).containsExactly("expected", "expected");
    assertClosed(2);
  }

  @EtcdTest
  static class Parallel {
    static final CyclicBarrier ALL_RUNNING = new CyclicBarrier(4);
    final EtcdCluster ofConstructor;

    Parallel(EtcdCluster cluster) {
      ofConstructor = cluster;
    }

    @RepeatedTest(4)
    void meetsTheOthers(EtcdCluster cluster) throws Exception {
      assertThat(cluster).isSameAs(ofConstructor);
      ALL_RUNNING.await(60, TimeUnit.SECONDS);
      useEmpty(cluster);
    }
  }

  @EtcdTest(perClass = true)
  static class ParallelPerClass {
    @RepeatedTest(4)
    void startsOrFindsTheCluster(EtcdCluster cluster) {
      SEEN.add(cluster);
    }
  }

  private static Launch inParallel(String server, Class<?> tests) {
    return Launch.of(
        tests,
        Map.of(
            ServerChoice.SERVER, server,
            "junit.jupiter.execution.parallel.enabled", "true",
            "junit.jupiter.execution.parallel.mode.default", "concurrent",
            "junit.jupiter.execution.parallel.config.strategy", "fixed",
            "junit.jupiter.execution.parallel.config.fixed.parallelism", "6"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "child"})
  void parallelTestsHaveSeparateClusters(String server) {
    inParallel(server, Parallel.class).assertPassed(4);
    assertClosed(4);
  }

  @Test
  void parallelTestsStartTheClusterOfTheirClassOnce() {
    inParallel("embedded", ParallelPerClass.class).assertPassed(4);
    assertClosed(1);
  }
}
