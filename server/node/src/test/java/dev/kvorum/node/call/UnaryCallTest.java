package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.rpc.Rpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// How a unary call ends.
class UnaryCallTest {
  private static final Encoded CHUNK = Encoded.wrap(new byte[4]);

  private final ScriptedCall call = new ScriptedCall();

  private UnaryCall<byte[]> servedBy(Rpc.Handler<byte[]> handler) {
    return new UnaryCall<>(
        call, ScriptedCall.endpoint(RpcMethod.Type.UNARY, ScriptedCall.services(() -> true)), handler);
  }

  private UnaryCall<byte[]> waiting() {
    UnaryCall<byte[]> unary = servedBy((_, _, _) -> {});
    ScriptedCall.ask(unary);
    return unary;
  }

  @Test
  void aSecondRequestIsAnError() {
    CallListener listener = servedBy((_, _, reply) -> reply.complete(CHUNK)).start();
    listener.onMessage(new byte[0]);
    listener.onMessage(new byte[0]);
    listener.onHalfClose();
    assertThat(call.events).containsExactly("close INTERNAL Too many requests");
  }

  @Test
  void aMissingRequestIsAnError() {
    servedBy((_, _, reply) -> reply.complete(CHUNK)).start().onHalfClose();
    assertThat(call.events).containsExactly("close INTERNAL Half-closed without a request");
  }

  @Test
  void aHandlerThatThrowsEndsOnlyItsCall() {
    ScriptedCall.ask(
        servedBy(
            (_, _, _) -> {
              throw new IllegalStateException("a secret");
            }));
    assertThat(call.events).containsExactly("close UNKNOWN Application error processing RPC");
  }

  @Test
  void aCancelledCallTellsItsHandlerAndSendsNothing() {
    UnaryCall<byte[]> unary = waiting();
    AtomicInteger told = new AtomicInteger();
    unary.caller.lifetime().whenEnded(told::incrementAndGet);
    unary.onClosed();
    unary.complete(CHUNK);
    assertThat(told).hasValue(1);
    assertThat(call.events).isEmpty();
  }

  @Test
  void chunksMakeOneMessage() {
    StreamReply<Encoded> chunks = waiting().inPieces(8);
    chunks.next(CHUNK);
    chunks.next(CHUNK);
    chunks.complete();
    assertThat(call.events).containsExactly("start 8", "chunk 4", "chunk 4", "close OK");
    assertThat(call.hasTimers()).isFalse();
  }

  @Test
  void anIncompleteMessageIsAborted() {
    StreamReply<Encoded> chunks = waiting().inPieces(8);
    chunks.next(CHUNK);
    chunks.complete();
    assertThat(call.events).containsExactly("start 8", "chunk 4", "abort INTERNAL");
  }

  @Test
  void theProducerDecidesWhetherAStalledClientIsGivenUp() {
    StreamReply<Encoded> chunks = waiting().inPieces(8);
    call.ready = false;
    chunks.next(CHUNK);
    List<Boolean> stalls = new ArrayList<>();
    chunks.onReady(() -> stalls.add(chunks.isStalled()));
    call.fireTimers();
    call.fireTimers();
    assertThat(stalls).isNotEmpty().containsOnly(true);
    assertThat(chunks.isCancelled()).isFalse();

    chunks.refuse(EtcdException.of(GrpcCode.DEADLINE_EXCEEDED, "given up"));
    assertThat(call.events).containsExactly("start 8", "chunk 4", "abort DEADLINE_EXCEEDED");
    assertThat(chunks.isCancelled()).isTrue();
  }
}
