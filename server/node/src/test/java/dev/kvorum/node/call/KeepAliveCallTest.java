package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How a stream with three renewals in flight ends.
class KeepAliveCallTest {
  private final ScriptedCall call = new ScriptedCall();
  private final MemoryBudget memory = new MemoryBudget(1 << 20);
  private final List<Reply<Encoded>> replies = new ArrayList<>();
  private final KeepAliveCall<byte[]> stream =
      new KeepAliveCall<>(
          call, ScriptedCall.endpoint(RpcMethod.Type.BIDI_STREAM, ScriptedCall.services(() -> true)),
          (_, _, reply) -> replies.add(reply), memory);

  @BeforeEach
  void renewThree() {
    stream.start();
    for (int i = 0; i < 3; i++) {
      stream.onMessage(new byte[0]);
    }
    assertThat(replies).hasSize(3);
    assertThat(memory.usedBytes()).isPositive();
  }

  @Test
  void aCancelledStreamReturnsItsMemoryAndSendsNothing() {
    stream.onClosed();
    replies.forEach(reply -> reply.complete(Encoded.EMPTY));
    assertThat(memory.usedBytes()).isZero();
    assertThat(call.events).isEmpty();
  }

  @Test
  void aRequestThatIsTooLargeEndsTheStreamAfterTheEarlierResponses() {
    stream.onMessage(new byte[101]);
    replies.forEach(reply -> reply.complete(Encoded.EMPTY));
    assertThat(call.events).hasSize(4).last().asString().startsWith("close RESOURCE_EXHAUSTED");
  }

  @Test
  void aClientThatDoesNotReadLosesItsStreamOnlyWhenMemoryIsShort() {
    call.ready = false;
    replies.forEach(reply -> reply.complete(Encoded.EMPTY));
    call.fireTimers();
    assertThat(call.events).isEmpty();

    memory.force(memory.limitBytes());
    call.fireTimers();
    assertThat(call.events).singleElement().asString().startsWith("close UNAVAILABLE");
    assertThat(memory.usedBytes()).isEqualTo(memory.limitBytes());
    assertThat(call.hasTimers()).isFalse();
  }
}
