package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Watches through proxies, compactions, restores and members that fail.
@Timeout(60)
class WatchResumeTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final ManualTimer time = new ManualTimer();
  private final ScriptedCalls calls = new ScriptedCalls().then(ScriptedCalls.refusal(EtcdError.COMPACTED));
  private final Watches watches = new Watches(new Requests(calls, time, LONG));

  @AfterEach
  void close() {
    watches.close();
  }

  private Watch start(WatchRequest request) {
    return watches.start(Namespace.ROOT, request);
  }

  /// Returns when the client has processed all earlier responses, if these include no change for `watch`.
  private static void putAndAwait(ScriptedStream stream, long id, Watch watch, long revision) throws Exception {
    stream.tell(id, false, revision, "a");
    assertThat(watch.next().revision()).isEqualTo(revision);
  }

  @Test
  void eventsAreRoutedByTheIdsThatTheServerAssigns() throws Exception {
    Watch a = start(WatchRequest.of("a"));
    Watch b = start(WatchRequest.of("b"));
    ScriptedStream stream = calls.nextStream();
    for (long id = 0; id < 2; id++) {
      stream.question();
      stream.answer(id, 10, out -> out.flag(3, true));
    }
    stream.tell(1, false, 11, "b");
    stream.tell(0, false, 12, "a");
    assertThat(a.next().events().get(0).key().text()).isEqualTo("a");
    assertThat(b.next().events().get(0).key().text()).isEqualTo("b");
    time.advance(TICK); // such a server is not asked for progress
    a.close();
    assertThat(stream.question()).isEqualTo(new ScriptedStream.Question(false, 0, 0));
  }

  @Test
  void aQuietWatchAsksForProgressAndSurvivesACompaction() throws Exception {
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    stream.create(10);
    watch.awaitStanding(LONG);
    time.advance(TICK);
    stream.expectProgressRequest();
    stream.answer(-1, 500, out -> {});
    stream.breakOff();
    ScriptedStream next = calls.nextStream();
    ScriptedStream.Question again = next.create(600);
    assertThat(again.fromRevision()).isEqualTo(501);
    putAndAwait(next, again.id(), watch, 550);
  }

  @Test
  void creationsAreSentWithoutWaitingToAServerThatKeepsIds() throws Exception {
    start(WatchRequest.of("first"));
    Watch refused = start(WatchRequest.of("refused"));
    Watch closed = start(WatchRequest.of("closed"));
    Watch last = start(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    stream.create(10);
    List<Long> ids = List.of(stream.question().id(), stream.question().id(), stream.question().id());
    closed.close();
    stream.answer(ids.get(2), 10, out -> out.flag(3, true));
    stream.answer(
        -1,
        10,
        out -> {
          out.flag(3, true);
          out.flag(4, true);
          out.text(6, EtcdError.PERMISSION_DENIED.message());
        });
    stream.answer(ids.get(1), 10, out -> out.flag(3, true));
    assertThatThrownBy(refused::next).hasMessage(EtcdError.PERMISSION_DENIED.message());
    assertThat(stream.question()).isEqualTo(new ScriptedStream.Question(false, ids.get(1), 0));
    putAndAwait(stream, ids.get(2), last, 11);
  }

  @Test
  void locksAndNewWatchesAreCreatedFirstOnAServerThatAssignsIds() throws Exception {
    start(WatchRequest.of("a").fromRevision(1));
    ScriptedStream stream = calls.nextStream();
    stream.create(10);
    watches.start(Namespace.ROOT, WatchRequest.of("lock").fromRevision(2), () -> {});
    stream.create(10);
    stream.breakOff();
    ScriptedStream next = calls.nextStream();
    assertThat(next.question().fromRevision()).isEqualTo(2);
    start(WatchRequest.of("new").fromRevision(3));
    next.answer(0, 10, out -> out.flag(3, true));
    assertThat(next.question().fromRevision()).isEqualTo(3);
  }

  @Test
  void aWatchInTheFutureDoesNotKeepProgressFromTheOthers() throws Exception {
    Watch future = start(WatchRequest.of("a").fromRevision(1000));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    future.awaitStanding(LONG);
    time.advance(TICK.multipliedBy(2));
    stream.expectProgressRequest();
    assertThat(stream.question()).isEqualTo(new ScriptedStream.Question(false, id, 0));
    ScriptedStream.Question early = stream.create(12);
    assertThat(early.fromRevision()).isEqualTo(10);
    stream.tell(early.id(), false, 11, "a");
    stream.answer(early.id(), 12, out -> out.number(5, 12)); // a compaction of revisions that it does not need
    assertThat(stream.question().isCreation()).isFalse();
    ScriptedStream.Question again = stream.create(12);
    assertThat(again.fromRevision()).isEqualTo(1000);
    putAndAwait(stream, again.id(), future, 1000);
  }

  @Test
  void aWatchLeavesAMemberThatReportsNoProgressAndWaitsLongerAtTheNext() throws Exception {
    calls.then(ScriptedCalls.answer(50));
    Watch watch = start(WatchRequest.of("a").onlyPuts());
    ScriptedStream stream = calls.nextStream();
    putAndAwait(stream, stream.create(10).id(), watch, 11);
    time.advance(TICK.multipliedBy(7));
    ScriptedStream next = calls.nextStream();
    long id = next.create(12).id();
    putAndAwait(next, id, watch, 12);
    time.advance(TICK.multipliedBy(7));
    putAndAwait(next, id, watch, 13);
    time.advance(TICK.multipliedBy(7));
    calls.nextStream();
  }

  @Test
  void aWatchStaysWithAMemberThatHasNoProgressToReport() throws Exception {
    calls.then(ScriptedCalls.answer(10));
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    watch.awaitStanding(LONG);
    time.advance(TICK.multipliedBy(100));
    putAndAwait(stream, id, watch, 11);
  }

  @Test
  void aWatchStaysWithAProxyThatIsNotAskedForProgress() throws Exception {
    calls.then(ScriptedCalls.answer(50));
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    stream.question();
    stream.answer(0, 10, out -> out.flag(3, true));
    watch.awaitStanding(LONG);
    time.advance(TICK.multipliedBy(100));
    putAndAwait(stream, 0, watch, 11);
  }

  @Test
  void progressThatWasRequestedBeforeAWatchExistedDoesNotMoveThatWatch() throws Exception {
    Watch first = start(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    stream.create(100);
    first.awaitStanding(LONG);
    time.advance(TICK);
    stream.expectProgressRequest();
    Watch late = start(WatchRequest.of("b").fromRevision(5));
    long id = stream.create(100).id();
    stream.answer(-1, 100, out -> {});
    stream.tell(id, false, 7, "b");
    assertThat(late.next().revision()).isEqualTo(7);
  }

  @Test
  void aRestoreIsFoundThoughTheStreamDoesNotBreak() throws Exception {
    calls.then(ScriptedCalls.answer(4));
    Watch watch = start(WatchRequest.of("a"));
    calls.nextStream().create(10);
    watch.awaitStanding(LONG);
    time.advance(TICK.multipliedBy(3));
    assertThatThrownBy(watch::next).isInstanceOf(RestoredException.class);
  }

  @Test
  void aWatchLeavesAMemberWithoutALeader() throws Exception {
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    stream.create(10);
    stream.answerOnce(ScriptedCalls.refusal(EtcdError.NO_LEADER));
    ScriptedStream next = calls.nextStream();
    next.tell(next.create(11).id(), false, 11, "a");
    assertThat(watch.next().revision()).isEqualTo(11);
  }

  @Test
  void aWatchLeavesAMemberThatDoesNotAnswerItsCreation() throws Exception {
    Watch watch = start(WatchRequest.of("a"));
    calls.nextStream().question();
    time.advance(TICK.multipliedBy(4));
    calls.nextStream().create(10);
    watch.awaitStanding(LONG);
  }
}
