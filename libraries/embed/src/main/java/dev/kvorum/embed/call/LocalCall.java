package dev.kvorum.embed.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.CallLoop;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The member's side of an in-process call. The methods of [Call] belong to the endpoint's loop. The others are for the
/// client, on any thread.
final class LocalCall implements Call {
  /// Takes the responses of a call. Does not block.
  interface Receiver {
    void receive(byte[] response);

    /// After false, the client calls [LocalCall#resume] when it has room again.
    default boolean hasRoom() {
      return true;
    }
  }

  private final LocalEndpoint endpoint;
  private final String method;
  private final Map<String, String> metadata;
  private final Receiver receiver;
  private final CompletableFuture<Boolean> status = new CompletableFuture<>();

  // owned by the loop

  private final Queue<byte[]> requests = new ArrayDeque<>();
  private @Nullable CallAccount account;
  private @Nullable CallListener listener;
  private int demand;
  private boolean isDelivering;
  private boolean isHalfClosePending;
  private byte[] chunked = new byte[0];
  private int chunkedBytes;

  LocalCall(LocalEndpoint endpoint, String method, Map<String, String> metadata, Receiver receiver) {
    this.endpoint = endpoint;
    this.method = method;
    this.metadata = metadata;
    this.receiver = receiver;
  }

  // ---- For the client ----

  /// @param onlyRequest null for a stream of requests
  void start(byte @Nullable [] onlyRequest) {
    if (!endpoint.add(this)) {
      status.completeExceptionally(endpoint.stopped(false));
      return;
    }
    if (onlyRequest != null) {
      requests.add(onlyRequest);
      isHalfClosePending = true;
    }
    endpoint.execute(this::open);
    status.whenComplete(
        (ok, failure) -> {
          endpoint.remove(this);
          endpoint.execute(this::release);
        });
  }

  /// Completes after the last response. Fails with a [CallException], unless the status is OK.
  CompletableFuture<?> status() {
    return status;
  }

  void offer(byte[] request) {
    endpoint.execute(
        () -> {
          requests.add(request);
          deliver();
        });
  }

  void halfClose() {
    endpoint.execute(
        () -> {
          isHalfClosePending = true;
          deliver();
        });
  }

  void resume() {
    endpoint.execute(
        () -> {
          if (listener != null && !status.isDone()) {
            listener.onReady();
          }
        });
  }

  /// Ends the call, unless it has ended.
  void fail(CallException failure) {
    status.completeExceptionally(failure);
  }

  // ---- On the loop ----

  private void open() {
    if (!status.isDone()) {
      account = new CallAccount(endpoint.dispatcher().memory(), 0);
      isDelivering = true; // the requests follow below
      listener = endpoint.dispatcher().start(this);
      deliver();
    }
  }

  private void deliver() {
    CallListener current = listener;
    isDelivering = true;
    while (current != null && !status.isDone() && demand > 0 && !requests.isEmpty()) {
      demand--;
      deliver(current, requests.remove());
    }
    isDelivering = false;
    if (current != null && !status.isDone() && isHalfClosePending && requests.isEmpty() && !account().isWaiting()) {
      isHalfClosePending = false;
      current.onHalfClose();
    }
  }

  private void deliver(CallListener current, byte[] request) {
    int bytesMax = endpoint.dispatcher().requestBytesMax();
    account().nextRequest();
    if (request.length > bytesMax) {
      EtcdException tooLarge = EtcdException.receivedTooLarge(request.length, bytesMax);
      close(tooLarge.code(), tooLarge.text());
    } else if (!account().requestGrewTo(request.length)) {
      return;
    } else if (account().isWaiting()) { // the request stays in the application's memory
      Runnable goOn =
          () -> {
            current.onMessage(request);
            deliver();
          };
      account().awaitRoom(request.length, endpoint, goOn, why -> close(why.code(), why.text()));
    } else {
      current.onMessage(request);
    }
  }

  private void release() {
    if (listener != null) {
      account().close();
      listener.onClosed();
    }
  }

  @Override
  public String method() {
    return method;
  }

  /// The caller is Kvorum's client, as over the network.
  @Override
  public @Nullable String metadata(String name) {
    return name.equals("user-agent") ? "kvorum" : metadata.get(name);
  }

  @Override
  public String remoteAddress() {
    return "in-process";
  }

  @Override
  public @Nullable String certificateName() {
    return null;
  }

  @Override
  public CallLoop loop() {
    return endpoint;
  }

  @Override
  public CallAccount account() {
    return Objects.requireNonNull(account);
  }

  @Override
  public void request(int count) {
    demand += count;
    if (!isDelivering && !requests.isEmpty()) {
      endpoint.execute(this::deliver);
    }
  }

  @Override
  public void sendHeaders() {}

  @Override
  public void send(Encoded message) {
    if (!status.isDone()) {
      receiver.receive(message.toByteArray());
    }
  }

  @Override
  public void startMessage(int size) {
    chunked = new byte[size];
    chunkedBytes = 0;
  }

  @Override
  public void sendChunk(Encoded chunk) {
    chunk.copyTo(chunked, chunkedBytes);
    chunkedBytes += chunk.size();
    if (chunk.size() > 0 && chunkedBytes == chunked.length && !status.isDone()) {
      receiver.receive(chunked);
      startMessage(0);
    }
  }

  @Override
  public boolean acceptsByteChunks() {
    return true;
  }

  @Override
  public boolean isReady() {
    return receiver.hasRoom();
  }

  @Override
  public void close(GrpcCode code, String text) {
    if (code == GrpcCode.OK) {
      status.complete(true);
    } else {
      abort(code, text);
    }
  }

  @Override
  public void abort(GrpcCode code, String text) {
    fail(new CallException(code, text, true));
  }

  @Override
  public void closeConnection() {
    abort(GrpcCode.UNAVAILABLE, "the member has closed the connection");
  }
}
