package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.Bytes;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory.KeyHash;
import dev.kvorum.sim.client.Watching;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Kv;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.request.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes ALL = Bytes.wrap(new byte[] {0});

  private static Operation put(String value, long asked, long answeredAt) {
    Request put = new Request.Put(KEY, Bytes.utf8(value), 0, false, false, false);
    return answeredAt == 0
        ? Operation.unknown(0, put, asked)
        : new Operation(0, put, asked, asked + 5, new Answer.Put(answeredAt, null));
  }

  private static Operation read(long asked, long revision, Kv seen) {
    return new Operation(
        1, Request.Range.of(KEY, Bytes.EMPTY), asked, asked + 5, new Answer.Ranged(revision, List.of(seen), false, 1));
  }

  private static Kv kv(String value, long version) {
    return new Kv(KEY, Bytes.utf8(value), 2, version + 1, version, 0);
  }

  /// A watcher that saw these values of the key, from revision 2 on.
  private static List<Watching> told(String... values) {
    return told(2, 1, values);
  }

  /// The same at every `step`th revision from `first` on.
  private static List<Watching> told(long first, long step, String... values) {
    Watching watching = new Watching("w", ALL, ALL, false, false, false, false, 2);
    Watching.Stream stream = new Watching.Stream("m", 2);
    watching.streams().add(stream);
    stream.responses().add(WatchResponse.newBuilder().setCreated(true).build());
    for (int i = 0; i < values.length; i++) {
      KeyValue kv =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFrom(KEY.array()))
              .setValue(ByteString.copyFromUtf8(values[i]))
              .setCreateRevision(first)
              .setModRevision(first + i * step)
              .setVersion(i + 1)
              .build();
      stream
          .responses()
          .add(
              WatchResponse.newBuilder()
                  .setHeader(ResponseHeader.newBuilder().setRevision(kv.getModRevision()))
                  .addEvents(Event.newBuilder().setKv(kv))
                  .build());
    }
    return List.of(watching);
  }

  @Test
  void whatWatchersWereToldDecidesWhichUnansweredWritesWereDone() {
    List<Operation> operations =
        List.of(put("a", 10, 2), put("lost", 20, 0), put("late", 30, 0), read(50, 3, kv("late", 2)));
    assertThat(Verdict.of(operations, told("a", "late"), List.of(), 3)).isEqualTo(new Verdict(2, 2, 3));
  }

  @Test
  void anEventAfterTheLastAnswerIsFound() {
    List<Operation> operations = List.of(put("a", 10, 2), put("late", 20, 0));

    assertThatThrownBy(() -> Verdict.of(operations, told("a", "late"), List.of(), 3))
        .isInstanceOf(Finding.Found.class)
        .hasMessageContaining("an event of revision 3, which never was");
  }

  @Test
  void aLastWriteThatNoClientSentIsFound() {
    List<Operation> operations = List.of(put("a", 10, 2), read(50, 3, kv("unsent", 2)));

    assertThatThrownBy(() -> Verdict.of(operations, told("a", "unsent"), List.of(), 3))
        .isInstanceOf(Finding.Found.class)
        .hasMessageStartingWith("linearizable");
  }

  @Test
  void anAcknowledgedWriteThatIsGoneIsFound() {
    assertThatThrownBy(() -> Verdict.of(List.of(put("a", 10, 2), put("b", 20, 2)), told("a"), List.of(), 2))
        .isInstanceOf(Finding.Found.class)
        .hasMessageStartingWith("nothing acknowledged is lost");
  }

  @Test
  void aReadOfWhatWasOverwrittenBeforeItWasAskedIsFound() {
    List<Operation> operations = List.of(put("a", 10, 2), put("b", 20, 3), read(30, 2, kv("a", 1)));
    assertThatThrownBy(() -> Verdict.of(operations, told("a", "b"), List.of(), 3))
        .isInstanceOf(Finding.Found.class)
        .hasMessageStartingWith("linearizable");
  }

  @Test
  void aRevisionThatNobodyWasToldOfIsFound() {
    assertThatThrownBy(() -> Verdict.of(List.of(put("a", 10, 2)), told("a"), List.of(), 3))
        .isInstanceOf(Finding.Found.class)
        .hasMessageStartingWith("watch is whole");
  }

  @Test
  void aMemberWithOtherKeysIsFound() {
    List<KeyHash> hashes = List.of(new KeyHash("m", 2, -1, 4711));
    assertThatThrownBy(() -> Verdict.of(List.of(put("a", 10, 2)), told("a"), hashes, 2))
        .isInstanceOf(Finding.Found.class)
        .hasMessageStartingWith("hash of keys");
  }

  private static Operation readOfPrefix(long asked, long revision, String value, long version) {
    return read(asked, revision, new Kv(KEY, Bytes.utf8(value), 100, 100 * version, version, 0));
  }

  @Test
  void theHistoryOfAPrefixIsJudgedBetweenTheRevisionsOfOtherKeys() {
    List<Operation> operations =
        List.of(put("a", 10, 100), readOfPrefix(20, 150, "a", 1), put("b", 30, 200), put("late", 40, 0));

    assertThat(PrefixRevisions.judge(operations, told(100, 100, "a", "b", "late"), 200))
        .isEqualTo(new Verdict(3, 1, 3));
  }

  @Test
  void aStaleReadOfAPrefixIsFound() {
    List<Operation> operations = List.of(put("a", 10, 100), put("b", 20, 200), readOfPrefix(30, 150, "a", 1));

    assertThatThrownBy(() -> PrefixRevisions.judge(operations, told(100, 100, "a", "b"), 200))
        .isInstanceOf(Finding.Found.class)
        .hasMessageStartingWith("linearizable");
  }

  @Test
  void aWriteToAPrefixWithoutAnEventIsFound() {
    List<Operation> operations = List.of(put("a", 10, 100), put("lost", 20, 150), put("b", 30, 200));

    assertThatThrownBy(() -> PrefixRevisions.judge(operations, told(100, 100, "a", "b"), 200))
        .isInstanceOf(Finding.Found.class)
        .hasMessageContaining("no event of revision 150");
  }
}
