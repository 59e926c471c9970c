package dev.kvorum.proxy;

import dev.kvorum.server.net.EventLoops;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.internal.DelayedClientCall;
import java.util.Objects;
import java.util.function.Consumer;

/// A call that starts while no member is connected. It buffers its messages until a channel is ready. Bound to a
/// channel that is still connecting, it would fail even if another member is reachable.
final class WaitingCall extends DelayedClientCall<byte[], byte[]> {
  private final MethodDescriptor<byte[], byte[]> method;
  private final CallOptions options;
  private final Consumer<WaitingCall> givenUp;

  /// @param givenUp called when the call is cancelled or times out
  WaitingCall(
      MethodDescriptor<byte[], byte[]> method, CallOptions options, EventLoops loops, Consumer<WaitingCall> givenUp) {
    super("a member", Objects.requireNonNullElse(options.getExecutor(), loops), loops, options.getDeadline());
    this.method = method;
    this.options = options;
    this.givenUp = givenUp;
  }

  /// Whether it keeps waiting after all members have failed.
  boolean isPatient() {
    return options.isWaitForReady();
  }

  /// Starts the call in the root context, so that it is not cancelled with the call that this thread is serving.
  void startOn(UpstreamChannel upstream) {
    Context.ROOT.run(
        () -> {
          Runnable sayAll = setCall(upstream.channel().newCall(method, options));
          if (sayAll != null) {
            sayAll.run();
          }
        });
  }

  @Override
  protected void callCancelled() {
    givenUp.accept(this);
  }
}
