package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Watches on streams that break wherever a test wants it.
class WatchTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final ScriptedCalls calls = new ScriptedCalls().then(ScriptedCalls.refusal(EtcdError.COMPACTED));
  private final Watches watches = new Watches(new Requests(calls, new ManualTimer(), LONG));

  @AfterEach
  void close() {
    watches.close();
  }

  private CompletableFuture<Watch> open(WatchRequest request) {
    return CompletableFuture.supplyAsync(() -> watches.open(Namespace.ROOT, request, LONG));
  }

  private static List<String> keys(Changes changes) {
    return changes.events().stream().map(event -> event.key().text()).toList();
  }

  @Test
  void goesOnFromWhereItWasHoweverOftenItsStreamBreaks() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a"));
    ScriptedStream stream = calls.nextStream();
    ScriptedStream.Question question = stream.create(10);
    assertThat(question.fromRevision()).isZero();
    Watch watch = opening.join();
    for (long revision = 11; revision < 11 + Tier.count(4, 9); revision++) {
      stream.tell(question.id(), false, revision, "a" + revision);
      assertThat(keys(watch.next())).containsExactly("a" + revision);
      stream.breakOff();
      stream = calls.nextStream();
      question = stream.create(30);
      assertThat(question.fromRevision()).isEqualTo(revision + 1);
    }
  }

  @Test
  void tellsNothingTwiceThoughAServerDoes() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a").fromRevision(5));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    stream.tell(id, false, 5, "a");
    stream.tell(id, false, 5, "a");
    stream.tell(id, false, 6, "b");
    Watch watch = opening.join();
    assertThat(List.of(watch.next().revision(), watch.next().revision())).containsExactly(5L, 6L);
  }

  @Test
  void tellsARevisionAsAWholeThoughTheStreamBreaksWithinIt() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a").fromRevision(5));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    stream.tell(id, true, 5, "a1", "a2");
    stream.breakOff();
    ScriptedStream next = calls.nextStream();
    ScriptedStream.Question again = next.create(10);
    assertThat(again.fromRevision()).isEqualTo(5);
    next.tell(again.id(), true, 5, "a1", "a2");
    next.tell(again.id(), false, 5, "a3");
    assertThat(keys(opening.join().next())).containsExactly("a1", "a2", "a3");
  }

  @Test
  void keepsItsPlaceByProgressAloneWhileNothingChanges() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a"));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    stream.answer(id, 500, out -> {});
    stream.breakOff();
    stream = calls.nextStream();
    assertThat(stream.create(600).fromRevision()).isEqualTo(501);
    assertThat(opening.join().next(Duration.ZERO)).isNull();
  }

  @Test
  void saysThatHistoryWasCompactedUnderItAfterAllThatItStillHad() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a").fromRevision(5));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    stream.tell(id, false, 5, "a");
    stream.answer(
        id,
        10,
        out -> {
          out.flag(4, true);
          out.number(5, 9);
        });
    Watch watch = opening.join();
    assertThat(watch.next().revision()).isEqualTo(5);
    assertThatThrownBy(watch::next)
        .isInstanceOfSatisfying(
            CompactedException.class,
            lost -> assertThat(List.of(lost.wantedRevision(), lost.compactRevision())).containsExactly(6L, 9L));
  }

  @Test
  void aSlowReaderHoldsUpNobodyAndLosesNothing() throws Exception {
    CompletableFuture<Watch> slowOpening = open(WatchRequest.prefix("a").fromRevision(1));
    ScriptedStream stream = calls.nextStream();
    ScriptedStream.Question slow = stream.create(100);
    Watch slowWatch = slowOpening.join();
    CompletableFuture<Watch> quickOpening = open(WatchRequest.prefix("b").fromRevision(1));
    ScriptedStream.Question quick = stream.create(100);
    byte[] value = new byte[1 << 20];
    for (int revision = 1; revision <= 20; revision++) {
      int now = revision;
      stream.answer(slow.id(), revision, out -> ScriptedStream.writePut(out, now, "a", value));
    }
    stream.tell(quick.id(), false, 20, "b");
    assertThat(quickOpening.join().next().revision()).isEqualTo(20);
    ScriptedStream.Question leaving = stream.question();
    assertThat(leaving.isCreation()).isFalse();
    assertThat(leaving.id()).isEqualTo(slow.id());
    List<Long> told = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      told.add(slowWatch.next().revision());
    }
    ScriptedStream.Question again = stream.create(100);
    assertThat(told).containsExactly(1L, 2L, 3L, 4L);
    stream.answer(again.id(), 100, out -> ScriptedStream.writePut(out, 5, "a", value));
    assertThat(again.fromRevision()).isEqualTo(5);
    assertThat(slowWatch.next().revision()).isEqualTo(5);
  }

  @Test
  void oneThatIsRefusedSaysSoWhenItIsOpened() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a"));
    ScriptedStream stream = calls.nextStream();
    assertThat(stream.question().isCreation()).isTrue();
    stream.answer(
        -1,
        10,
        out -> {
          out.flag(3, true);
          out.flag(4, true);
          out.text(6, EtcdError.PERMISSION_DENIED.exception().toString());
        });
    assertThatThrownBy(opening::join)
        .hasCauseInstanceOf(NotDoneException.class)
        .hasMessageContaining(EtcdError.PERMISSION_DENIED.message());
  }

  @Test
  void oneThatIsRefusedForItsOldTokenComesBackWithANewOne() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a"));
    ScriptedStream stream = calls.nextStream();
    assertThat(stream.question().isCreation()).isTrue();
    stream.answer(
        -1,
        10,
        out -> {
          out.flag(3, true);
          out.flag(4, true);
          out.text(6, WatchCancelReason.INVALID_AUTH_TOKEN.text());
        });
    calls.nextStream().create(10);
    assertThat(opening.join().next(Duration.ZERO)).isNull();
    assertThat(calls.asked()).containsExactly("renewToken", "Range");
  }

  @Test
  void isEndedByWhoeverClosesIt() throws Exception {
    CompletableFuture<Watch> opening = open(WatchRequest.prefix("a"));
    calls.nextStream().create(10);
    Watch watch = opening.join();
    CompletableFuture<Changes> waiting =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return watch.next();
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    watch.close();
    assertThatThrownBy(waiting::join).hasCauseInstanceOf(NotDoneException.class).hasMessageContaining("closed");
  }
}
