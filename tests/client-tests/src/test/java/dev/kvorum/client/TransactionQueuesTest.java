package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TransactionQueuesTest {
  private final Kvorum server = Kvorum.builder().manualClock().start();
  private final Etcd etcd = server.client();
  private final AtomicInteger attempts = new AtomicInteger();

  @AfterEach
  void stop() {
    server.close();
  }

  private int increment(Transaction tx) {
    attempts.incrementAndGet();
    int next = tx.get("n").map(Integer::parseInt).orElse(0) + 1;
    tx.put("n", Integer.toString(next));
    return next;
  }

  /// Each transaction has a view of its own.
  private Future<Integer> start(int timeoutSeconds, Function<Transaction, Integer> function) {
    Keys view = etcd.keys().withTimeout(Duration.ofSeconds(timeoutSeconds));
    FutureTask<Integer> task = new FutureTask<>(() -> view.transact(function));
    etcd.scheduler().run(task);
    return task;
  }

  /// An increment whose first attempt conflicts with a write of `value`. Later attempts wait for `end`.
  private Function<Transaction, Integer> conflictingOnce(int value, CompletableFuture<?> end) {
    AtomicInteger runs = new AtomicInteger();
    return tx -> {
      int next = increment(tx);
      if (runs.incrementAndGet() == 1) {
        etcd.keys().put("n", Integer.toString(value));
      } else {
        assertDoesNotThrow(() -> etcd.scheduler().pause(Long.MAX_VALUE, end));
      }
      return next;
    };
  }

  @Test
  void transactionsThatConflictTakeTurnsForLongerThanTheirTimeout() {
    server.members().getFirst().slowDisk(Duration.ofMillis(400));
    List<Future<Integer>> results = Stream.generate(() -> start(6, this::increment)).limit(40).toList();
    server.clock().advance(Duration.ofSeconds(100));
    assertThat(results).extracting(Future::resultNow).doesNotHaveDuplicates();
    assertThat(attempts).hasValueLessThanOrEqualTo(3 * 40);
  }

  @Test
  void aFunctionThatThrowsInItsTurnIsProgressForTheOthers() {
    server.members().getFirst().slowDisk(Duration.ofMillis(400));
    Function<Transaction, Integer> takeOnlyItem =
        tx -> {
          if (increment(tx) > 1) {
            assertDoesNotThrow(() -> etcd.scheduler().pause(TimeUnit.SECONDS.toNanos(2), new CompletableFuture<>()));
            throw new NoSuchElementException();
          }
          return 1;
        };
    List<Future<Integer>> results = Stream.generate(() -> start(10, takeOnlyItem)).limit(10).toList();
    server.clock().advance(Duration.ofSeconds(30));
    assertThat(results)
        .filteredOn(result -> result.state() != Future.State.SUCCESS)
        .hasSize(9)
        .allMatch(result -> result.exceptionNow() instanceof NoSuchElementException);
  }

  @Test
  void aTransactionBehindOneThatHangsTimesOutAndLeavesTheQueue() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Future<Integer> hanging = start(600, conflictingOnce(10, end));
    server.clock().advance(Duration.ZERO);
    Future<Integer> behind = start(30, conflictingOnce(20, end));
    server.clock().advance(Duration.ofSeconds(30));
    assertThat(behind.exceptionNow()).isInstanceOf(NotDoneException.class);
    end.complete(null);
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(hanging.resultNow()).isEqualTo(21);
    assertThat(etcd.keys().transact(conflictingOnce(30, end))).isEqualTo(31);
  }
}
