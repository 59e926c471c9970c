package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Flow control of a response stream.
class ServerStreamCallTest {
  private static final int TOO_MANY = 1_000;
  private static final String GAVE_UP = "close DEADLINE_EXCEEDED the client does not read its response";

  private final ScriptedCall call = new ScriptedCall();
  private final CallServices services = ScriptedCall.services(() -> true);
  private final ServerStreamCall<byte[]> stream =
      new ServerStreamCall<>(call, ScriptedCall.endpoint(RpcMethod.Type.SERVER_STREAM, services), (_, _, _) -> {});
  private final CallListener listener = ScriptedCall.ask(stream);

  /// Otherwise a snapshot that is not read would keep all pages of the database for ever.
  @Test
  void aPeerThatReadsNothingIsGivenUpAndItsAnswerIsLetGo() {
    List<Boolean> cancelled = new ArrayList<>();
    stream.onReady(() -> cancelled.add(stream.isCancelled()));
    call.ready = false;
    stream.next(Encoded.EMPTY);
    call.fireTimers();
    assertThat(call.events).containsExactly("message 0", GAVE_UP);
    assertThat(cancelled).containsExactly(true);
    assertThat(call.hasTimers()).isFalse();
  }

  @Test
  void aClientGetsOneMorePeriodForEachMegabyte() {
    call.ready = false;
    stream.next(Encoded.wrap(new byte[2 << 20]));
    call.fireTimers();
    call.fireTimers();
    assertThat(call.events).doesNotContain(GAVE_UP);
    call.fireTimers();
    assertThat(call.events).endsWith(GAVE_UP);
  }

  @Test
  void aClientThatReadsSlowlyIsKept() {
    call.ready = false;
    for (int i = 0; i < 5; i++) {
      stream.next(Encoded.EMPTY);
      listener.onReady();
      call.fireTimers();
    }
    assertThat(call.events).containsOnly("message 0");
    listener.onClosed();
    assertThat(call.hasTimers()).isFalse();
  }

  /// The transport does not know of responses that wait for its loop, so they are counted separately.
  @Test
  void aBusyLoopIsNotHandedMoreThanItsStreamMayHaveOnTheWay() {
    AtomicInteger toldOfRoom = new AtomicInteger();
    stream.onReady(toldOfRoom::incrementAndGet);
    call.onLoop = false;
    int queued = 0;
    while (stream.isReady() && queued < TOO_MANY) {
      stream.next(Encoded.EMPTY);
      queued++;
    }
    assertThat(queued).isBetween(1, 4);
    assertThat(call.events).isEmpty();
    call.runTasks();
    assertThat(toldOfRoom).hasValue(queued);
    assertThat(call.events).hasSize(queued);
    assertThat(stream.isReady()).isTrue();
  }
}
