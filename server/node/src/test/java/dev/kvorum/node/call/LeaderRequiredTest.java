package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.node.call.RpcMethod.Type;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Clients that send `hasleader` would rather ask another member than one that has no leader.
class LeaderRequiredTest {
  private static final String NO_LEADER = "close UNAVAILABLE etcdserver: no leader";

  private final AtomicBoolean hasLeader = new AtomicBoolean(true);
  private final CallServices services = ScriptedCall.services(hasLeader::get);

  private static ScriptedCall call(boolean requiresLeader) {
    ScriptedCall call = new ScriptedCall();
    if (requiresLeader) {
      call.headers.put("hasleader", "true");
    }
    return call;
  }

  private ScriptedCall unary(boolean requiresLeader) {
    ScriptedCall call = call(requiresLeader);
    ScriptedCall.ask(
        new UnaryCall<>(
            call, ScriptedCall.endpoint(Type.UNARY, services), (_, _, reply) -> reply.complete(Encoded.EMPTY)));
    return call;
  }

  private ScriptedCall keepAlive(boolean requiresLeader) {
    ScriptedCall call = call(requiresLeader);
    new KeepAliveCall<>(call, ScriptedCall.endpoint(Type.BIDI_STREAM, services), (_, _, _) -> {}, new MemoryBudget(1))
        .start();
    return call;
  }

  private ScriptedCall serverStream(Rpc.StreamHandler<byte[]> handler) {
    ScriptedCall call = call(true);
    ScriptedCall.ask(new ServerStreamCall<>(call, ScriptedCall.endpoint(Type.SERVER_STREAM, services), handler));
    return call;
  }

  @Test
  void withoutALeaderNothingOfTheirsBegins() {
    assertThat(unary(true).events).endsWith("close OK");
    hasLeader.set(false);
    assertThat(unary(false).events).endsWith("close OK");
    assertThat(unary(true).events).containsExactly(NO_LEADER);
    assertThat(keepAlive(true).events).containsExactly(NO_LEADER);
    assertThat(keepAlive(false).events).isEmpty();
  }

  @Test
  void theirStreamsEndWhenTheLeaderIsLostAndOthersLiveOn() {
    ScriptedCall requires = keepAlive(true);
    ScriptedCall other = keepAlive(false);
    services.streams().leaderLost();
    assertThat(requires.events).containsExactly(NO_LEADER);
    assertThat(other.events).isEmpty();
  }

  /// A running backup needs no leader. A range that waits for its read index does.
  @Test
  void anAnswerThatHasBegunIsNotCutOff() {
    ScriptedCall waiting = serverStream((_, _, _) -> {});
    ScriptedCall responding = serverStream((_, _, reply) -> reply.next(Encoded.EMPTY));
    services.streams().leaderLost();
    assertThat(waiting.events).containsExactly(NO_LEADER);
    assertThat(responding.events).containsExactly("message 0");
  }
}
