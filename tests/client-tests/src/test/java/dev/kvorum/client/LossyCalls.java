package dev.kvorum.client;

import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/// Calls to a server that is well, over a network that is not: half of them come to nothing, before the server has
/// heard of them or after it has done what they ask.
record LossyCalls(Calls calls, SplittableRandom random) implements Calls {
  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    int fate;
    synchronized (random) {
      fate = random.nextInt(6);
    }
    return switch (fate) {
      case 0 -> CompletableFuture.failedFuture(ScriptedCalls.LOST);
      case 1 -> CompletableFuture.failedFuture(ScriptedCalls.UNSENT);
      case 2 -> calls.ask(method, request, options).thenCompose(LossyCalls::lose);
      default -> calls.ask(method, request, options);
    };
  }

  private static CompletableFuture<byte[]> lose(byte[] answer) {
    CallException lost = ScriptedCalls.LOST;
    return CompletableFuture.failedFuture(lost);
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    return calls.open(method, options);
  }

  @Override
  public void close() {
    calls.close();
  }
}
