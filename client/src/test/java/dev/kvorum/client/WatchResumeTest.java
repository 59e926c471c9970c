package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Watches through proxies, compactions, restores and members that fail.
@Timeout(60)
class WatchResumeTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final ManualTimer time = new ManualTimer();
  private final ScriptedCalls calls = new ScriptedCalls();
  private final Watches watches = new Watches(new Requests(calls, time, LONG));

  @AfterEach
  void close() {
    watches.close();
  }

  private Watch start(WatchRequest request) {
    return watches.start(request, () -> {});
  }

  /// Ends `stream` after the client has got a put of "a" at revision 11 and progress up to revision 20.
  private ScriptedStream breakAtRevision20(Watch watch) throws Exception {
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    stream.tell(id, false, 11, "a");
    stream.answer(id, 20, out -> {});
    stream.breakOff();
    assertThat(watch.next().revision()).isEqualTo(11);
    return calls.nextStream();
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
    next.answer(next.create(600).id(), 0, out -> out.number(5, 400));
    assertThat(next.question().isCreation()).isFalse();
    next.tell(next.create(600).id(), false, 550, "a");
    assertThat(watch.next().revision()).isEqualTo(550);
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
  void aWatchEndsWhenTheClustersRevisionHasGoneBack() throws Exception {
    calls.then(ScriptedCalls.answer(15));
    Watch watch = start(WatchRequest.of("a"));
    breakAtRevision20(watch).create(15);
    assertThatThrownBy(watch::next).isInstanceOf(RestoredException.class).hasMessageContaining("from 20 to 15");
  }

  @Test
  void aMemberThatLagsIsNoRestoredCluster() throws Exception {
    calls.then(ScriptedCalls.answer(20));
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = breakAtRevision20(watch);
    long id = stream.create(9).id();
    stream.answer(id, 10, out -> {});
    stream.tell(id, false, 11, "a");
    stream.tell(id, false, 21, "a");
    assertThat(watch.next().revision()).isEqualTo(21);
  }

  @Test
  void aWatchEndsWhenItsLastEventIsMissingFromARestoredClusterThatIsAhead() throws Exception {
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = breakAtRevision20(watch);
    stream.tell(stream.create(30).id(), false, 25, "a");
    assertThatThrownBy(watch::next).isInstanceOf(RestoredException.class).hasMessageContaining("revision 11");
  }

  @Test
  void aWatchEndsWhenARestoredClusterThatIsAheadHasAnEventWhereThereWasNone() throws Exception {
    Watch watch = start(WatchRequest.of("a"));
    ScriptedStream stream = breakAtRevision20(watch);
    long id = stream.create(30).id();
    stream.tell(id, false, 11, "a");
    stream.answer(id, 30, out -> ScriptedStream.writePut(out, 15, "a", new byte[0]));
    assertThatThrownBy(watch::next).isInstanceOf(RestoredException.class).hasMessageContaining("revision 15");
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
