package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransactTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Kvorum server = Kvorum.start();
  private final Etcd etcd = server.client();
  private final Keys keys = etcd.keys().withTimeout(MINUTE);
  private final AtomicInteger attempts = new AtomicInteger();

  @AfterEach
  void stop() {
    server.close();
  }

  private static int increment(Transaction tx) {
    int next = tx.get("n").map(Integer::parseInt).orElse(0) + 1;
    tx.put("n", Integer.toString(next));
    return next;
  }

  @Test
  void fiftyThreadsLoseNoUpdate() throws Exception {
    List<Integer> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(50)) {
      Callable<Integer> task = () -> keys.transact(TransactTest::increment);
      for (Future<Integer> result : threads.invokeAll(Collections.nCopies(300, task))) {
        results.add(result.get());
      }
    }
    assertThat(results).hasSize(300).doesNotHaveDuplicates();
    assertThat(keys.get("n").map(KeyValue::text)).contains("300");
  }

  @Test
  void readsSeeOwnWritesWhichOthersSeeOnlyAfterTheCommit() {
    keys.put("old", "1");
    Lease lease = etcd.leases().keep(MINUTE);
    Transaction ended = keys.transact(tx -> {
      tx.delete("old");
      tx.delete("new");
      tx.put("new", "2", lease);
      assertThat(tx.get("old")).isEmpty();
      assertThat(tx.stored(Bytes.of("old"))).isEqualTo(keys.get("old")).isPresent();
      assertThat(tx.get("new")).contains("2");
      tx.put(Bytes.of("new"), Bytes.of("3"), Put.SAME_LEASE);
      return tx;
    });
    assertThat(keys.get(KeyRange.all()).keyValues())
        .containsExactly(new KeyValue(Bytes.of("new"), Bytes.of("3"), 3, 3, 1, lease.id()));
    assertThrows(IllegalStateException.class, () -> ended.put("late", ""));
  }

  @Test
  void everyAttemptReadsOneRevision() {
    List<String> seen = new ArrayList<>();
    keys.transact(tx -> {
      int attempt = attempts.incrementAndGet();
      String first = tx.get("a").orElse("0");
      if (attempt < 3) {
        String value = Integer.toString(attempt);
        keys.run(Txn.of(Put.of("a", value), Put.of("b1", value), Put.of("b2", value), Put.of("b3", value)));
      }
      tx.put("c", first);
      return seen.add(first + tx.get("b" + attempt).orElse("0"));
    });
    assertThat(seen).containsExactly("00", "11", "22");
  }

  @Test
  void aChangeOfAKeyThatIsOnlyWrittenIsAConflict() {
    keys.transact(tx -> {
      tx.put("copy", tx.get("original").orElse(""));
      return attempts.incrementAndGet() == 1 ? keys.put("copy", "other") : "";
    });
    assertThat(attempts).hasValue(2);
  }

  @Test
  void aCompactionRepeatsTheFunctionEvenIfItCatchesTheError() {
    String result = keys.transact(tx -> {
      increment(tx);
      if (attempts.incrementAndGet() < 3) {
        keys.compact(keys.put("b", "read").revision(), true);
      }
      try {
        return tx.get("b").orElseThrow();
      } catch (NotDoneException e) {
        if (attempts.get() == 1) {
          throw new IllegalStateException(e);
        }
        return "caught";
      }
    });
    assertThat(result).isEqualTo("read");
    assertThat(keys.get("n").map(KeyValue::text)).contains("1");
  }

  @Test
  void aFunctionThatThrowsWritesNothing() {
    assertThrows(NumberFormatException.class, () -> keys.transact(tx -> increment(tx) + Integer.parseInt("x")));
    assertThat(keys.get("n")).isEmpty();
  }

  @Test
  void aConflictUnderALockIsRetriedButALostLockIsNot() throws Exception {
    Lock lock = etcd.lock("lock", etcd.leases().keep(MINUTE));
    assertThatThrownBy(() -> keys.transact(tx -> {
      tx.require(lock.isMine());
      increment(tx);
      return attempts.incrementAndGet() == 1 ? keys.put("n", "7") : keys.delete(lock.key().text());
    })).isInstanceOf(RequirementFailedException.class).hasMessageContaining(lock.key().text());
    assertThat(attempts).hasValue(2);
    assertThat(keys.get("n").map(KeyValue::text)).contains("7");
  }

  @Test
  void aCommitWithoutAResponseIsNotRepeated() {
    try (Etcd lossy = InterceptedCalls.connect(server, (method, request, response) -> {
      if (method.endsWith("Txn") && attempts.incrementAndGet() == 1) {
        throw ScriptedCalls.LOST;
      }
    })) {
      assertThrows(UnknownOutcomeException.class, () -> lossy.keys().repeating().transact(TransactTest::increment));
    }
    assertThat(keys.get("n").map(KeyValue::text)).contains("1");
  }

  @Test
  void endlessConflictsEndWithinTheTimeout() {
    ManualTimer time = new ManualTimer();
    Scheduler skipping = new Scheduler() {
      @Override
      public long nanos() {
        return time.nanos();
      }

      @Override
      public void after(long nanos, Runnable task) {
        REAL.after(nanos, task);
      }

      @Override
      public void pause(long nanos, CompletableFuture<?> end) {
        time.advance(Duration.ofNanos(nanos));
      }
    };
    try (Etcd slow = Etcd.over(new Cluster(ClusterSettings.of(List.of(Endpoints.of(server)))), skipping, MINUTE)) {
      assertThatThrownBy(() -> slow.keys().transact(tx -> increment(tx) + keys.put("n", "0").revision()))
          .isInstanceOf(NotDoneException.class)
          .hasMessageMatching("the transaction did not commit within 60000 ms, after \\d{3} conflicts");
    }
    assertThat(Duration.ofNanos(time.nanos())).isBetween(Duration.ofSeconds(54), MINUTE);
  }
}
