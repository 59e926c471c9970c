package dev.kvorum.server;

import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A range whose response is not read until the test asks for it.
final class UnreadRange extends ClientCall.Listener<RangeResponse> {
  private static final int PATIENCE_SECONDS = 60;

  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<RangeResponse> answer = new CompletableFuture<>();
  private final ClientCall<RangeRequest, RangeResponse> call;

  UnreadRange(ManagedChannel channel, RangeRequest request) {
    call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    call.start(this, new Metadata());
    call.sendMessage(request);
    call.halfClose();
  }

  /// Returns when the response has begun.
  UnreadRange awaitBegin() throws Exception {
    begun.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    return this;
  }

  RangeResponse read() throws Exception {
    call.request(2);
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  void cancel() {
    call.cancel("enough", null);
  }

  @Override
  public void onHeaders(Metadata headers) {
    begun.complete(null);
  }

  @Override
  public void onMessage(RangeResponse message) {
    answer.complete(message);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    begun.completeExceptionally(status.asRuntimeException());
    answer.completeExceptionally(status.asRuntimeException());
  }
}
