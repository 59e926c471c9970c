package dev.kvorum.proxy;

import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A call of the proxy's own, with a timeout and small responses, which are always read. Owned by one loop.
final class ShortCall extends ClientCall<byte[], byte[]> {
  private final Members members;
  private final String method;
  private final long timeoutMillis;
  private final boolean isPatient;
  private final EventExecutor loop;
  private @Nullable UpstreamCall call;

  /// @param isPatient see [UpstreamCall.Head]
  ShortCall(Members members, String method, long timeoutMillis, boolean isPatient, EventExecutor loop) {
    this.members = members;
    this.method = method;
    this.timeoutMillis = timeoutMillis;
    this.isPatient = isPatient;
    this.loop = loop;
  }

  @Override
  public void start(Listener<byte[]> listener, Metadata headers) {
    Runnable expire = () -> started().cancel(Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded"));
    Future<?> timer = loop.schedule(expire, timeoutMillis, TimeUnit.MILLISECONDS);
    call =
        members.call(
            new UpstreamCall.Head(method, headers, Deadline.after(timeoutMillis, TimeUnit.MILLISECONDS), isPatient),
            loop,
            new ResponseReader.Listener() {
              @Override
              public void onMessage(byte[] message) {
                listener.onMessage(message);
              }

              @Override
              public void onClose(Status status) {
                timer.cancel(false);
                listener.onClose(status, new Metadata());
              }
            });
  }

  private UpstreamCall started() {
    return Objects.requireNonNull(call);
  }

  @Override
  public void request(int count) {}

  @Override
  public void sendMessage(byte[] message) {
    started().send(message);
  }

  @Override
  public void halfClose() {
    started().halfClose();
  }

  @Override
  public void cancel(@Nullable String why, @Nullable Throwable cause) {
    started().cancel(Status.CANCELLED.withDescription(why));
  }
}
