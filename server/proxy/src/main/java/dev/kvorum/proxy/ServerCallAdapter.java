package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.front.GrpcCall;
import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Presents a call of the server's front as grpc-java's [ServerCall], which the proxy's handlers use.
///
/// The handlers call it from the loops of their connections to members, so every action is queued on the call's loop.
/// As in etcd's proxy, the metadata of a member's response is not passed on.
final class ServerCallAdapter extends ServerCall<byte[], byte[]> implements CallListener {
  /// Absent if the client has set no deadline.
  static final Attributes.Key<Deadline> DEADLINE = Attributes.Key.create("deadline");

  private static final Logger LOG = LoggerFactory.getLogger(ServerCallAdapter.class);
  private static final String NO_MEMORY = "the proxy has no memory for the member's response";
  private static final int QUEUED_BYTES_MAX = 64 * 1024;

  private final GrpcCall call;
  private final MethodDescriptor<byte[], byte[]> method;
  private final Attributes attributes;
  /// The size of the messages that wait for the call's loop.
  private final AtomicLong queuedBytes = new AtomicLong();
  private Listener<byte[]> listener = new Listener<>() {};
  private boolean closedByHandler;
  private volatile boolean cancelled;

  private ServerCallAdapter(GrpcCall call) {
    this.call = call;
    this.method = ForwardedCalls.method(call.method());
    this.attributes =
        call.timeoutNanos() == GrpcCall.NO_TIMEOUT
            ? Attributes.EMPTY
            : Attributes.newBuilder().set(DEADLINE, Deadline.after(call.timeoutNanos(), TimeUnit.NANOSECONDS)).build();
  }

  static CallListener start(GrpcCall call, ServerCallHandler<byte[], byte[]> handler) {
    ServerCallAdapter adapter = new ServerCallAdapter(call);
    adapter.listener = handler.startCall(adapter, RequestMetadata.of(call.headers()));
    return adapter;
  }

  @Override
  public void request(int count) {
    call.loop().dispatch(() -> call.request(count));
  }

  @Override
  public void sendHeaders(Metadata headers) {
    call.loop().execute(call::sendHeaders);
  }

  @Override
  public void sendMessage(byte[] message) {
    queuedBytes.addAndGet(message.length);
    call.loop().execute(() -> send(message));
  }

  private void send(byte[] message) {
    call.send(Encoded.wrap(message));
    if (queuedBytes.getAndAdd(-message.length) >= QUEUED_BYTES_MAX && isReady()) {
      listener.onReady();
    }
  }

  @Override
  public boolean isReady() {
    return queuedBytes.get() < QUEUED_BYTES_MAX && call.isReady();
  }

  @Override
  public void close(Status given, Metadata trailers) {
    Status status = explained(given);
    GrpcCode code = Objects.requireNonNullElse(GrpcCode.ofNumber(status.getCode().value()), GrpcCode.UNKNOWN);
    call.loop()
        .execute(
            () -> {
              closedByHandler = true;
              call.close(code, Objects.requireNonNullElse(status.getDescription(), ""));
            });
  }

  /// grpc-java reports a lack of buffers as `UNKNOWN`, without a text.
  static Status explained(Status status) {
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError) {
        LOG.atWarn().addKeyValue("error", cause.getMessage()).log(NO_MEMORY);
        return Status.RESOURCE_EXHAUSTED.withDescription(NO_MEMORY);
      }
    }
    return status;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public MethodDescriptor<byte[], byte[]> getMethodDescriptor() {
    return method;
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public void onMessage(byte[] message) {
    listener.onMessage(message);
  }

  @Override
  public void onHalfClose() {
    listener.onHalfClose();
  }

  @Override
  public void onReady() {
    listener.onReady();
  }

  @Override
  public void onClosed() {
    if (closedByHandler) {
      listener.onComplete();
    } else {
      cancelled = true;
      listener.onCancel();
    }
  }
}
