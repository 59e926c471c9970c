package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// What becomes of requests whose answers are lost.
class KeysTest {
  private static final Txn TXN = Txn.when(Condition.absent("a")).then(Put.of("a", "1"));

  private final ManualTimer time = new ManualTimer();
  private final ScriptedCalls calls = new ScriptedCalls();
  private final Keys keys = new Keys(new Requests(calls, time, Duration.ofSeconds(10)));

  private <R extends Result> CompletableFuture<R> ended(CompletableFuture<R> answer) {
    time.advance(Duration.ofSeconds(20));
    return answer;
  }

  @Test
  void aTransactionWhoseAnswerIsLostIsNotSentAgain() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.answer(7));
    assertThatThrownBy(() -> ended(keys.submit(TXN)).join()).hasCauseInstanceOf(UnknownOutcomeException.class);
    assertThat(calls.asked()).containsExactly("Txn");
  }

  @Test
  void aWriteThatExceedsTheQuotaMayHaveBeenDone() {
    calls.then(ScriptedCalls.refusal(EtcdError.NO_SPACE), ScriptedCalls.answer(7));
    assertThatThrownBy(() -> ended(keys.repeating().submit(TXN)).join())
        .hasCauseInstanceOf(UnknownOutcomeException.class)
        .hasMessageContaining(EtcdError.NO_SPACE.message());
    assertThat(calls.asked()).containsExactly("Txn");
  }

  @Test
  void aWriteThatReachedNobodyIsSentAgain() {
    calls.then(
        ScriptedCalls.failure(ScriptedCalls.UNSENT),
        ScriptedCalls.refusal(EtcdError.NO_LEADER),
        ScriptedCalls.answer(7));
    assertThat(ended(keys.submit(TXN)).join().revision()).isEqualTo(7);
    assertThat(calls.asked()).containsExactly("Txn", "Txn", "Txn");
  }

  @Test
  void aWriteThatNeverReachedAnybodyIsNotDone() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.UNSENT));
    assertThatThrownBy(() -> ended(keys.submit(Put.of("a", "1"))).join())
        .hasCauseInstanceOf(NotDoneException.class)
        .hasMessageContaining("connection refused");
  }

  @Test
  void readsAreRepeatedAndTransactionsThatOnlyReadToo() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.answer(7));
    assertThat(ended(keys.submit(Get.of("a"))).join().revision()).isEqualTo(7);
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.answer(8));
    assertThat(ended(keys.submit(Txn.of(Get.of("a")))).join().revision()).isEqualTo(8);
    assertThat(calls.asked()).containsExactly("Range", "Range", "Txn", "Txn");
  }

  @Test
  void aReadThatNobodyAnswersIsNeverOfUnknownOutcome() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST));
    assertThatThrownBy(() -> ended(keys.submit(Get.of("a"))).join()).hasCauseInstanceOf(NotDoneException.class);
    assertThat(calls.asked()).hasSizeGreaterThan(10);
  }

  @Test
  void aRefusedWriteIsNotDoneAndSaysWhy() {
    calls.then(ScriptedCalls.refusal(EtcdError.PERMISSION_DENIED));
    assertThatThrownBy(() -> keys.put("a", "1"))
        .isInstanceOfSatisfying(
            NotDoneException.class, refusal -> assertThat(refusal.error()).isEqualTo(EtcdError.PERMISSION_DENIED));
  }

  @Test
  void repeatedWritesAreSentUntilAnAnswerComes() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.answer(7));
    assertThat(ended(keys.repeating().submit(Put.of("a", "1"))).join().revision()).isEqualTo(7);
  }

  @Test
  void aRefusalDoesNotHideThatAnEarlierTryMayHaveBeenDone() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.refusal(EtcdError.PERMISSION_DENIED));
    assertThatThrownBy(() -> ended(keys.repeating().submit(Put.of("a", "1"))).join())
        .hasCauseInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void aRequestTooLargeForTheServerIsNotDoneButAnAnswerTooLargeForTheClientMayBe() {
    int bytes = KeyMessages.encode(TXN).length;
    calls.then(tooLarge(bytes), tooLarge(bytes + 1));
    assertThatThrownBy(() -> keys.run(TXN)).isInstanceOf(NotDoneException.class);
    assertThatThrownBy(() -> keys.run(TXN)).isInstanceOf(UnknownOutcomeException.class);
  }

  private static ScriptedCalls.Ending tooLarge(int bytes) {
    String text = "grpc: received message larger than max (" + bytes + " vs. 10)";
    return ScriptedCalls.failure(new CallException(GrpcCode.RESOURCE_EXHAUSTED, text, true));
  }

  @Test
  void whatWasDoneBeforeItsAnswerWasLostIsKnownByTheRefusalOfTheRepeat() {
    Leases leases = new Leases(new Requests(calls, new LeapingTimer(), Duration.ofSeconds(10)));
    calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.refusal(EtcdError.LEASE_EXIST));
    assertThat(leases.grant(Duration.ofSeconds(5), 42).id()).isEqualTo(42);
    assertThatThrownBy(() -> leases.grant(Duration.ofSeconds(5), 42)).isInstanceOf(NotDoneException.class);
  }

  /// For calls that wait: time leaps to whatever is due next.
  private static final class LeapingTimer implements Scheduler {
    private long nowNanos;

    @Override
    public long nanos() {
      return nowNanos;
    }

    @Override
    public void after(long nanos, Runnable task) {
      nowNanos += nanos;
      task.run();
    }
  }
}
