package dev.kvorum.node;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.CallLoop;
import dev.kvorum.node.call.RpcDispatcher;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A unary call from the same process.
final class LocalCall implements Call, CallLoop {
  private final Loop loop;
  private final String method;
  private final CallAccount account;
  private final ByteArrayOutputStream response = new ByteArrayOutputStream();
  private final CompletableFuture<byte[]> result = new CompletableFuture<>();
  private byte @Nullable [] request;
  private @Nullable CallListener listener;

  private LocalCall(Loop loop, String method, byte[] request, CallAccount account) {
    this.loop = loop;
    this.method = method;
    this.request = request;
    this.account = account;
  }

  /// @return the response; it fails with the status, unless that is OK
  static CompletableFuture<byte[]> unary(RpcDispatcher calls, Loop loop, String method, byte[] request) {
    LocalCall call = new LocalCall(loop, method, request, new CallAccount(calls.memory(), 0));
    loop.execute(() -> call.listener = calls.start(call));
    return call.result;
  }

  @Override
  public String method() {
    return method;
  }

  @Override
  public @Nullable String metadata(String name) {
    return null;
  }

  @Override
  public String remoteAddress() {
    return "local";
  }

  @Override
  public @Nullable String certificateName() {
    return null;
  }

  @Override
  public CallLoop loop() {
    return this;
  }

  @Override
  public CallAccount account() {
    return account;
  }

  @Override
  public void request(int count) {
    byte[] message = request;
    request = null;
    if (message != null) {
      loop.execute(
          () -> {
            Objects.requireNonNull(listener).onMessage(message);
            listener.onHalfClose();
          });
    }
  }

  @Override
  public void sendHeaders() {}

  @Override
  public void send(Encoded message) {
    response.writeBytes(message.toByteArray());
  }

  @Override
  public void startMessage(int size) {}

  @Override
  public void sendChunk(Encoded chunk) {
    send(chunk);
  }

  @Override
  public boolean acceptsByteChunks() {
    return true;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void close(GrpcCode code, String text) {
    loop.execute(
        () -> {
          account.close();
          Objects.requireNonNull(listener).onClosed();
          if (code == GrpcCode.OK) {
            result.complete(response.toByteArray());
          } else {
            result.completeExceptionally(new IllegalStateException(code + ": " + text));
          }
        });
  }

  @Override
  public void abort(GrpcCode code, String text) {
    close(code, text);
  }

  @Override
  public void closeConnection() {
    close(GrpcCode.UNAVAILABLE, "connection closed");
  }

  @Override
  public boolean isCurrent() {
    return loop.isCurrent();
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, task);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }
}
