package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.ProtoWriter;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a watch reads before it resumes, and what it concludes.
@Timeout(60)
class WatchRestoreTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final ScriptedCalls.Ending NO_KEYS = ScriptedCalls.answer(30);

  private final ManualTimer time = new ManualTimer();
  private final ScriptedCalls calls = new ScriptedCalls();
  private final Watches watches = new Watches(new Requests(calls, time, LONG));

  @AfterEach
  void close() {
    watches.close();
  }

  /// A range of `count` keys that begins with "a", which was created at `revision`.
  private static ScriptedCalls.Ending found(long count, long revision, String value) {
    ProtoWriter out = new ProtoWriter(64);
    ScriptedCalls.writeHeader(out, 30);
    int keyValue = out.open(2);
    out.text(1, "a");
    out.number(2, revision);
    out.number(3, revision);
    out.number(4, 1);
    out.text(5, value);
    out.close(keyValue);
    out.number(4, count);
    return out::toByteArray;
  }

  /// A watch that is created at revision 10, gets a put of each key from revision 11 on, and loses its stream at 20.
  private Watch interrupted(WatchRequest request, String... keys) throws Exception {
    Watch watch = watches.start(Namespace.ROOT, request);
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(10).id();
    for (int i = 0; i < keys.length; i++) {
      stream.tell(id, false, 11 + i, keys[i]);
      assertThat(watch.next().revision()).isEqualTo(11 + i);
    }
    stream.answer(id, 20, out -> {});
    stream.breakOff();
    return watch;
  }

  private void assertResumes(Watch watch) throws Exception {
    ScriptedStream stream = calls.nextStream();
    ScriptedStream.Question question = stream.create(30);
    assertThat(question.fromRevision()).isEqualTo(21);
    stream.tell(question.id(), false, 25, "a");
    assertThat(watch.next().revision()).isEqualTo(25);
  }

  private static void assertRestored(Watch watch, String evidence) {
    assertThatThrownBy(() -> watch.next(LONG)).isInstanceOf(RestoredException.class).hasMessageContaining(evidence);
  }

  @Test
  void aKeyThatHadNoEventHasAnotherValue() throws Exception {
    calls.then(found(1, 3, "lost"), found(1, 3, "written after the restore"));
    assertRestored(interrupted(WatchRequest.of("a")), "revision 20");
  }

  @Test
  void theNewestKeyOfAPrefixHasAnotherValue() throws Exception {
    calls.then(found(1, 3, ""), found(1, 3, "lost"), found(1, 3, ""), found(1, 3, "written after the restore"));
    assertRestored(interrupted(WatchRequest.prefix("a")), "revision 20");
  }

  @Test
  void aPrefixHasAKeyThatNoEventReported() throws Exception {
    calls.then(NO_KEYS, found(2, 11, ""), found(1, 11, ""));
    assertRestored(interrupted(WatchRequest.prefix("a"), "a"), "revision 20");
  }

  @Test
  void theLastEventIsMissing() throws Exception {
    calls.then(NO_KEYS);
    assertRestored(interrupted(WatchRequest.of("a"), "a"), "revision 20");
  }

  @Test
  void theRevisionHasGoneBack() throws Exception {
    calls.then(NO_KEYS, ScriptedCalls.refusal(EtcdError.FUTURE_REV));
    assertRestored(interrupted(WatchRequest.of("a")), "went back from 20");
  }

  @Test
  void theRevisionHasGoneBackForAWatchWithoutAFingerprint() throws Exception {
    calls.then(ScriptedCalls.refusal(EtcdError.COMPACTED), ScriptedCalls.answer(15));
    Watch watch = interrupted(WatchRequest.of("a"));
    calls.nextStream().create(15);
    assertRestored(watch, "from 20 to 15");
  }

  @Test
  void aWatchWithAFilterIsComparedAtTheRevisionOfItsRead() throws Exception {
    calls.then(found(1, 3, "lost"), NO_KEYS);
    assertRestored(interrupted(WatchRequest.of("a").onlyPuts(), "a"), "revision 10");
  }

  @Test
  void reportedEventsAreNoDifference() throws Exception {
    calls.then(NO_KEYS, found(1, 11, ""));
    assertResumes(interrupted(WatchRequest.prefix("a"), "a"));
  }

  @Test
  void aMemberThatLagsIsNoRestoredCluster() throws Exception {
    calls.then(NO_KEYS);
    Watch watch = interrupted(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    long id = stream.create(9).id();
    stream.answer(id, 10, out -> {});
    stream.tell(id, false, 21, "a");
    assertThat(watch.next().revision()).isEqualTo(21);
  }

  @ParameterizedTest
  @EnumSource(names = {"COMPACTED", "PERMISSION_DENIED"})
  void aWatchResumesIfTheComparisonIsImpossible(EtcdError refusal) throws Exception {
    calls.then(found(1, 3, "value"), ScriptedCalls.refusal(refusal));
    assertResumes(interrupted(WatchRequest.of("a")));
  }

  @Test
  void aWatchDoesNotResumeBeforeTheClusterHasAnswered() throws Exception {
    calls.then(found(1, 3, "lost"), ScriptedCalls.failure(ScriptedCalls.LOST));
    Watch watch = interrupted(WatchRequest.of("a"));
    ScriptedStream stream = calls.nextStream();
    Watch other = watches.start(Namespace.ROOT, WatchRequest.of("b").fromRevision(1));
    assertThat(stream.create(30).fromRevision()).isEqualTo(1);
    other.awaitStanding(LONG);
    other.close();
    time.advance(LONG.multipliedBy(2));
    assertThat(watch.next(Duration.ZERO)).isNull();
    calls.then(NO_KEYS);
    time.advance(LONG);
    assertRestored(watch, "revision 20");
  }
}
