package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One Java client keeps 10,000 leases of 10 s alive for a minute, with 40 ms between the members.
@LongTier
class FarLeasesTest {
  private static final int LEASES = 10_000;
  private static final int GRANTS_IN_FLIGHT = 200;
  private static final Duration TTL = Duration.ofSeconds(10);

  private Cluster cluster;
  private Node leader;
  private Node follower;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = Cluster.start(directory, Conditions.NONE.withRtt(40), Collections.nCopies(3, Program.underTest()));
    leader = cluster.leader();
    follower = cluster.allExcept(leader).getFirst();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void leasesLiveAtTheLeader() throws Exception {
    keepLeases(() -> {}, leader.clientUrl());
  }

  @Test
  void leasesLiveAtAFollower() throws Exception {
    keepLeases(() -> {}, follower.clientUrl());
  }

  @Test
  void leasesOutliveALeaderThatFreezes() throws Exception {
    keepLeases(leader::pause, follower.clientUrl());
  }

  @Test
  void leasesOutliveALeaderThatIsKilled() throws Exception {
    keepLeases(leader::kill, cluster.clientUrls());
  }

  /// @param fault happens after 20 s
  private static void keepLeases(Runnable fault, String... endpoints) throws Exception {
    try (Etcd etcd = Etcd.connect(endpoints)) {
      List<Lease> leases = grant(etcd);
      Await.pause(TimeUnit.SECONDS.toNanos(20));
      fault.run();
      Await.pause(TimeUnit.SECONDS.toNanos(40));
      long unsure = leases.stream().filter(lease -> lease.hold() != Lease.Hold.SURE).count();
      assertThat(unsure).as("leases that are lost or in doubt").isZero();
      assertThat(etcd.leases().list().size()).as("leases in the cluster").isEqualTo(LEASES);
    }
  }

  private static List<Lease> grant(Etcd etcd) throws Exception {
    List<Lease> leases = new ArrayList<>();
    Callable<Lease> keep = () -> etcd.leases().keep(TTL);
    try (ExecutorService threads = Executors.newFixedThreadPool(GRANTS_IN_FLIGHT)) {
      for (Future<Lease> lease : threads.invokeAll(Collections.nCopies(LEASES, keep))) {
        leases.add(lease.get());
      }
    }
    return leases;
  }
}
