package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.testing.Ports;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 15, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManyLeasesTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  /// All timers run on the test's thread, and no server answers.
  @Test
  void aRenewalInFlightBlocksNoThread() {
    ManualTimer time = new ManualTimer();
    try (Cluster cluster = new Cluster(ClusterSettings.of(List.of("127.0.0.1:" + Ports.reserve())))) {
      Requests requests = new Requests(cluster, time, TTL);
      List<Lease> leases =
          LongStream.range(1, 200).mapToObj(id -> new Lease(requests, id, TTL.toNanos(), time.nanos())).toList();
      time.advance(TTL);
      assertThat(leases).allMatch(lease -> lease.hold() == Lease.Hold.DOUBTFUL);
    }
  }
}
