package dev.kvorum.server.grpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallHandler;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.CallLoop;
import dev.kvorum.server.net.NettyCallLoop;
import dev.kvorum.server.net.RemoteAddress;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A call of grpc-java as a [Call].
final class GrpcCall extends ServerCall.Listener<byte[]> implements Call {
  private final ServerCall<byte[], InputStream> call;
  private final Metadata headers;
  private final CallLoop loop = new NettyCallLoop(ThreadExecutorMap.currentExecutor());
  private final CallAccount account = AccountTracer.current();
  private @Nullable CallListener listener;
  private @Nullable PiecedMessage message;
  private boolean headersSent;

  GrpcCall(ServerCall<byte[], InputStream> call, Metadata headers) {
    this.call = call;
    this.headers = headers;
  }

  GrpcCall start(CallHandler handler) {
    listener = handler.start(this);
    return this;
  }

  @Override
  public String method() {
    return call.getMethodDescriptor().getFullMethodName();
  }

  @Override
  public @Nullable String metadata(String name) {
    return CallContext.of(headers).metadata(name);
  }

  @Override
  public String remoteAddress() {
    return RemoteAddress.text(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  @Override
  public @Nullable String certificateName() {
    return Connection.certificateName(call);
  }

  @Override
  public CallLoop loop() {
    return loop;
  }

  @Override
  public CallAccount account() {
    return account;
  }

  @Override
  public void request(int count) {
    call.request(count);
  }

  @Override
  public void sendHeaders() {
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
  }

  @Override
  public void send(Encoded whole) {
    sendHeaders();
    call.sendMessage(new WholeMessage(whole));
  }

  @Override
  public void startMessage(int size) {
    sendHeaders();
    if (isUnary()) {
      message = new PiecedMessage(call, size);
      call.setOnReadyThreshold(PiecedMessage.BUFFER_BYTES);
      call.sendMessage(message);
    } else {
      message = PiecedMessage.ofStream(call, size);
    }
  }

  @Override
  public void sendChunk(Encoded chunk) {
    PiecedMessage started = Objects.requireNonNull(message);
    started.write(chunk);
    if (started.isWhole() && !isUnary()) {
      started.end();
      message = null;
    }
  }

  private boolean isUnary() {
    return call.getMethodDescriptor().getType() == MethodType.UNARY;
  }

  @Override
  public boolean acceptsByteChunks() {
    return true;
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public void close(GrpcCode code, String text) {
    message = null;
    call.close(status(code, text), new Metadata());
  }

  @Override
  public void abort(GrpcCode code, String text) {
    Objects.requireNonNull(message).cancel(status(code, text));
  }

  private static Status status(GrpcCode code, String text) {
    return code == GrpcCode.OK ? Status.OK : Status.fromCodeValue(code.number()).withDescription(text);
  }

  @Override
  public void closeConnection() {
    Connection.close(call);
  }

  @Override
  public void onMessage(byte[] request) {
    Objects.requireNonNull(listener).onMessage(request);
  }

  @Override
  public void onHalfClose() {
    Objects.requireNonNull(listener).onHalfClose();
  }

  @Override
  public void onReady() {
    Objects.requireNonNull(listener).onReady();
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    if (message != null) {
      message.abandon();
    }
    Objects.requireNonNull(listener).onClosed();
  }
}
