package dev.kvorum.proxy;

import dev.kvorum.server.net.EventLoops;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.internal.DelayedClientCall;
import java.util.Objects;
import java.util.function.Consumer;

/// A call that is made while no member is connected. It keeps what is said until it is known where it can go: bound to
/// one that is being dialled, it would fail with that one, though another is there.
final class WaitingCall extends DelayedClientCall<byte[], byte[]> {
  private final MethodDescriptor<byte[], byte[]> method;
  private final CallOptions options;
  private final Consumer<WaitingCall> givenUp;

  /// @param givenUp hears that it was cancelled, or that its time is over
  WaitingCall(
      MethodDescriptor<byte[], byte[]> method, CallOptions options, EventLoops loops, Consumer<WaitingCall> givenUp) {
    super("a member", Objects.requireNonNullElse(options.getExecutor(), loops), loops, options.getDeadline());
    this.method = method;
    this.options = options;
    this.givenUp = givenUp;
  }

  /// Whether it waits on when every member has been tried in vain.
  boolean isPatient() {
    return options.isWaitForReady();
  }

  /// Outside of any context: whichever call this thread is serving, its end is not this one's.
  void goBy(Way way) {
    Context.ROOT.run(
        () -> {
          Runnable sayAll = setCall(way.channel().newCall(method, options));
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
