package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Login;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.CallObserver;
import dev.kvorum.server.front.GrpcCall;
import io.grpc.Metadata;
import io.grpc.ServerCall.Listener;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// Lets a handler on another loop answer a call of the server's front. Every action is queued on the call's loop.
final class ServerCallAdapter implements CallListener {
  private static final int QUEUED_BYTES_MAX = 64 * 1024;

  private final GrpcCall call;
  private final CallObserver observer;
  /// The size of the messages that wait for the call's loop.
  private final AtomicLong queuedBytes = new AtomicLong();
  private Listener<byte[]> listener = new Listener<>() {};
  private boolean hasEnded;

  /// Serves a method that the proxy does not simply forward.
  @FunctionalInterface
  interface Handler {
    Listener<byte[]> startCall(ServerCallAdapter client, Metadata headers);
  }

  private ServerCallAdapter(GrpcCall call, CallObserver observer) {
    this.call = call;
    this.observer = observer;
  }

  static CallListener start(GrpcCall call, CallObserver observer, Handler handler) {
    ServerCallAdapter adapter = new ServerCallAdapter(call, observer);
    adapter.listener = handler.startCall(adapter, RequestMetadata.of(call.headers()));
    return adapter;
  }

  /// On the call's loop.
  ClientId clientId() {
    return ClientId.of(Login.NOBODY, call.certificateName(), call.remoteAddress());
  }

  void request(int count) {
    call.loop().dispatch(() -> call.request(count));
  }

  void sendHeaders() {
    call.loop().execute(call::sendHeaders);
  }

  void sendMessage(Encoded message) {
    queuedBytes.addAndGet(message.size());
    call.loop().execute(() -> send(message));
  }

  private void send(Encoded message) {
    observer.sent(message.size());
    call.send(message);
    if (queuedBytes.getAndAdd(-message.size()) >= QUEUED_BYTES_MAX && isReady()) {
      listener.onReady();
    }
  }

  boolean isReady() {
    return queuedBytes.get() < QUEUED_BYTES_MAX && call.isReady();
  }

  void close(Status status) {
    GrpcCode code = Objects.requireNonNullElse(GrpcCode.ofNumber(status.getCode().value()), GrpcCode.UNKNOWN);
    call.loop()
        .execute(
            () -> {
              if (!hasEnded) {
                hasEnded = true;
                observer.ended(code);
                call.close(code, Objects.requireNonNullElse(status.getDescription(), ""));
              }
            });
  }

  @Override
  public void onMessage(byte[] message) {
    observer.received(message.length);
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
    if (hasEnded) {
      listener.onComplete();
    } else {
      hasEnded = true;
      observer.ended(GrpcCode.CANCELED);
      listener.onCancel();
    }
  }
}
