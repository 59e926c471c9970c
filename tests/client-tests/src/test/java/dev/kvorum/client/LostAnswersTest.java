package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.SeededTest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A server that does what it is asked, and a network that often does not say so: what the client tells its user must
/// be what was done.
class LostAnswersTest {
  private static final Duration TTL = Duration.ofSeconds(30);

  private Kvorum cluster;
  private Etcd witness;

  @BeforeEach
  void start() {
    cluster = Kvorum.start();
    witness = Etcd.connect(Endpoints.of(cluster));
  }

  @AfterEach
  void stop() {
    witness.close();
    cluster.close();
  }

  private Etcd lossyClient(long seed) {
    Cluster calls = new Cluster(ClusterSettings.of(List.of(Endpoints.of(cluster))));
    return Etcd.over(new LossyCalls(calls, new SplittableRandom(seed)), Duration.ofSeconds(60));
  }

  private long version(String key) {
    return witness.keys().get(key).map(KeyValue::version).orElse(0L);
  }

  @SeededTest
  void eachWriteIsDoneOnceOrNotAtAllAsItsUserIsTold(long seed) {
    try (Etcd etcd = lossyClient(seed)) {
      for (int i = 0; i < 50; i++) {
        long before = version("counted");
        try {
          etcd.keys().run(Txn.of(Put.of("counted", "v" + i)));
          assertThat(version("counted")).isEqualTo(before + 1);
        } catch (NotDoneException e) {
          assertThat(version("counted")).isEqualTo(before);
        } catch (UnknownOutcomeException e) {
          assertThat(version("counted")).isBetween(before, before + 1);
        }
      }
    }
  }

  @SeededTest
  void locksAndLeasesAreTakenAndGivenBackWhateverIsLost(long seed) throws Exception {
    try (Etcd etcd = lossyClient(seed)) {
      for (int i = 0; i < 2; i++) {
        try (Lease lease = etcd.leases().keep(TTL)) {
          for (int turn = 0; turn < 3; turn++) {
            try (Lock lock = etcd.lock("lock", lease)) {
              assertThat(witness.keys().run(Txn.when(lock.isMine())).succeeded()).isTrue();
            }
            assertThat(witness.keys().get(KeyRange.prefix("lock/")).keyValues()).isEmpty();
          }
        }
      }
      assertThat(witness.leases().list()).isEmpty();
    }
  }

  @Test
  void aPlaceThatIsTakenWhenItWasLongLeftIsGivenBack() throws Exception {
    ManualTimer time = new ManualTimer();
    SleepyCalls calls = new SleepyCalls(new Cluster(ClusterSettings.of(List.of(Endpoints.of(cluster)))));
    try (Etcd client = Etcd.over(calls, time, Duration.ofSeconds(20));
        Lease lease = client.leases().keep(Duration.ofHours(1))) {
      client.lock("late", lease).close();
      calls.wake();
      assertThat(witness.keys().get(KeyRange.prefix("late/")).keyValues()).hasSize(1);
      time.advance(Duration.ofSeconds(10));
      assertThat(witness.keys().get(KeyRange.prefix("late/")).keyValues()).isEmpty();
    }
  }

  /// A member sleeps over the first transaction that it is sent, and wakes up when the client has long given it up.
  private static final class SleepyCalls implements Calls {
    private final Calls calls;
    private final AtomicReference<byte[]> kept = new AtomicReference<>();

    SleepyCalls(Calls calls) {
      this.calls = calls;
    }

    @Override
    public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
      if (method.endsWith("/Txn") && kept.compareAndSet(null, request)) {
        return CompletableFuture.failedFuture(ScriptedCalls.LOST);
      }
      return calls.ask(method, request, options);
    }

    void wake() {
      byte[] asked = Objects.requireNonNull(kept.get());
      calls.ask("etcdserverpb.KV/Txn", asked, CallOptions.within(TTL)).join();
    }

    @Override
    public CallStream open(String method, CallOptions options) {
      return calls.open(method, options);
    }

    @Override
    public void close() {
      calls.close();
    }
  }
}
