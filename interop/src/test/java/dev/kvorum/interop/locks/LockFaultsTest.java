package dev.kvorum.interop.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.LeaseLostException;
import dev.kvorum.client.Put;
import dev.kvorum.client.RestoredException;
import dev.kvorum.client.Watch;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.locks.Deployment.Route;
import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Every holder is told of its loss, and no write that a lost lock guards succeeds. Each fault meets a lock and an
/// election on each [Route] at once. All threads of the common pool are blocked throughout.
@Timeout(600)
class LockFaultsTest {
  private static final int BLOCKED_TASKS = ForkJoinPool.getCommonPoolParallelism() + 64;
  private static final Duration SHORT_TTL = Duration.ofSeconds(Tier.count(5, 8));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Semaphore commonPool = new Semaphore(0);
  private final Map<Route, Etcd> clients = new EnumMap<>(Route.class);

  @BeforeEach
  void blockCommonPool() {
    for (int i = 0; i < BLOCKED_TASKS; i++) {
      ForkJoinPool.commonPool().execute(commonPool::acquireUninterruptibly);
    }
  }

  @AfterEach
  void release() {
    commonPool.release(BLOCKED_TASKS);
    clients.values().forEach(Etcd::close);
  }

  @CiTier
  @Test
  void holdersOnOneMemberAreTold() throws Exception {
    try (Deployment deployment = new Deployment(directory, Program.underTest())) {
      start(deployment, 1);
      renewalsDeletionsAndRevocations();
      restore(deployment);
    }
  }

  @LongTier
  @Test
  void holdersInAClusterOfKvorumAreTold() throws Exception {
    allFaults(Program.underTest());
  }

  @LongTier
  @Test
  void holdersInAClusterOfEtcdAreTold() throws Exception {
    allFaults(RealPrograms.etcd());
  }

  private void allFaults(Program server) throws Exception {
    try (Deployment deployment = new Deployment(directory, server)) {
      start(deployment, 3);
      renewalsDeletionsAndRevocations();
      for (int member = 0; member < 3; member++) {
        frozenMember(deployment, member);
      }
      frozenCluster(deployment);
      frozenProxies(deployment);
      restore(deployment);
    }
  }

  private void start(Deployment deployment, int members) throws Exception {
    deployment.start(members);
    deployment.startProxies();
    for (Route route : Route.values()) {
      clients.put(route, deployment.connect(route));
    }
  }

  private Etcd direct() {
    return Objects.requireNonNull(clients.get(Route.DIRECT));
  }

  private List<Contest> contests(String fault, Duration ttl) throws Exception {
    return contests(fault, ttl, false);
  }

  /// @param isAcrossRoutes whether the holders use the proxies and the successors do not
  private List<Contest> contests(String fault, Duration ttl, boolean isAcrossRoutes) throws Exception {
    List<Callable<Contest>> beginnings = new ArrayList<>();
    clients.forEach(
        (route, etcd) -> {
          for (Holder.Kind kind : Holder.Kind.values()) {
            String name = fault + "-" + route + "-" + kind;
            if (!isAcrossRoutes || route != Route.DIRECT) {
              beginnings.add(() -> Contest.begin(etcd, isAcrossRoutes ? direct() : etcd, kind, name, ttl));
            }
          }
        });
    List<Contest> contests = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Contest> contest : threads.invokeAll(beginnings)) {
        contests.add(contest.get());
      }
    }
    contests.forEach(Contest::assertHeld);
    return contests;
  }

  private void renewalsDeletionsAndRevocations() throws Exception {
    List<Contest> renewed = contests("renewed", SHORT_TTL);
    // the end of a lease that nobody renews shows that the holders' first TTL is over
    try (Watch unrenewed = direct().watch(KeyRange.of("unrenewed"))) {
      long lease = direct().leases().grant(SHORT_TTL.plusSeconds(1)).id();
      direct().keys().run(Put.of("unrenewed", "").lease(lease));
      for (Contest contest : contests("deleted", Contest.LONG_TTL)) {
        contest.deleteKey(direct());
        contest.assertPassedOn();
      }
      for (Contest contest : contests("revoked", Contest.LONG_TTL)) {
        direct().leases().revoke(contest.holder().lease().id());
        contest.assertPassedOn();
      }
      unrenewed.next();
      unrenewed.next();
    }
    for (Contest contest : renewed) {
      contest.assertHeld();
      contest.holder().release().run();
      contest.assertPassedOn();
      contest.holder().lease().close();
    }
  }

  /// Keys are deleted while a member, which may have the holder's watch or be the leader, does not answer.
  private void frozenMember(Deployment deployment, int member) throws Exception {
    List<Contest> contests = contests("frozen" + member, SHORT_TTL);
    Node frozen = deployment.nodes().get(member);
    frozen.pause();
    try (Etcd operator = deployment.connectTo((member + 1) % 3)) {
      contests.forEach(contest -> contest.deleteKey(operator));
      contests.forEach(Contest::assertTold);
    }
    frozen.resume();
    deployment.awaitService();
    for (Contest contest : contests) {
      contest.assertPassedOn();
      contest.holder().lease().close();
    }
  }

  /// The holders are told during the outage, and stay without their locks even if their leases survive it.
  private void frozenCluster(Deployment deployment) throws Exception {
    List<Contest> contests = contests("outage", SHORT_TTL);
    deployment.nodes().forEach(ChildProcess::pause);
    contests.forEach(Contest::assertTold);
    deployment.nodes().forEach(ChildProcess::resume);
    deployment.awaitService();
    for (Contest contest : contests) {
      assertThat(contest.writes(contest.holder().guard().get())).as(contest.name()).isFalse();
      contest.holder().release().run();
      contest.assertPassedOn();
      contest.holder().lease().close();
    }
  }

  /// Only the holders are cut off. Each is told before its successor holds.
  private void frozenProxies(Deployment deployment) throws Exception {
    List<Contest> contests = contests("cut", SHORT_TTL, true);
    deployment.proxies().forEach(ChildProcess::pause);
    for (Contest contest : contests) {
      contest.awaitSuccessor();
      assertThat(contest.holder().lost()).as(contest.name()).isDone();
    }
    deployment.proxies().forEach(ChildProcess::resume);
    for (Contest contest : contests) {
      contest.assertPassedOn();
    }
  }

  /// The snapshot has the keys of some earlier holders, and lacks the keys and leases of some present holders.
  private void restore(Deployment deployment) throws Exception {
    List<Contest> passedOn = contests("passed", Contest.LONG_TTL);
    List<Contest> kept = contests("kept", Contest.LONG_TTL);
    Path snapshot = deployment.saveSnapshot();
    for (Contest contest : passedOn) {
      contest.holder().release().run();
      contest.awaitSuccessor();
    }
    List<Contest> missing = contests("missing", Contest.LONG_TTL);
    List<Watch> watches = clients.values().stream().map(etcd -> etcd.watch(KeyRange.of("watched"))).toList();
    deployment.restore(snapshot);
    for (Watch watch : watches) {
      assertThatThrownBy(() -> watch.next(Contest.TIMEOUT)).isInstanceOf(RestoredException.class);
    }
    for (Contest contest : missing) {
      contest.assertTold();
      contest.assertCannotWrite(contest.holder());
      assertThatThrownBy(contest::awaitSuccessor).hasCauseInstanceOf(LeaseLostException.class);
    }
    for (Contest contest : passedOn) {
      Holder overtaken = contest.awaitSuccessor();
      assertThat(overtaken.lost()).as(contest.name()).succeedsWithin(Contest.TIMEOUT);
      assertThat(contest.writes(overtaken.guard().get())).as(contest.name()).isFalse();
      assertThat(contest.writes(contest.holder().guard().get())).as(contest.name()).isFalse();
    }
    kept.forEach(Contest::assertHeld);
  }
}
