package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.rpc.Rpc;
import org.jspecify.annotations.Nullable;

/// One request and one response. The response may come from any thread, and is sent on the call's loop.
final class UnaryCall<Q> extends SingleRequestCall<Q> implements Reply<Encoded> {
  private final Rpc.Handler<Q> handler;
  private volatile @Nullable ChunkedReply chunks;

  UnaryCall(Call call, Endpoint<Q> endpoint, Rpc.Handler<Q> handler) {
    super(call, endpoint);
    this.handler = handler;
  }

  @Override
  void handle(byte[] message) {
    Q request = endpoint.parse(message);
    count();
    observer.received(message.length);
    admit(request);
    observer.parsed(request);
    beginRequest(request, message.length);
    handler.call(request, caller, this);
  }

  @Override
  public void complete(Encoded response) {
    call.loop().dispatch(() -> send(response));
  }

  private void send(Encoded response) {
    if (!hasEnded()) {
      call.send(response);
      succeed(response, response.size());
    }
  }

  /// @param last the response, or its last chunk
  void succeed(Encoded last, int bytes) {
    sent(bytes);
    endRequest(last, "");
    end(GrpcCode.OK, "");
  }

  @Override
  public boolean takesPieces(boolean areNested) {
    return !areNested || call.acceptsByteChunks();
  }

  @Override
  public StreamReply<Encoded> inPieces(int sizeBytes) {
    ChunkedReply reply = new ChunkedReply(this, sizeBytes);
    chunks = reply;
    if (hasEnded()) {
      call.loop().dispatch(reply::cancel);
    }
    return reply;
  }

  @Override
  public void onReady() {
    ChunkedReply reply = chunks;
    if (reply != null) {
      reply.ready();
    }
  }

  /// etcd counts an error as a sent message.
  @Override
  void ending(GrpcCode code) {
    if (code != GrpcCode.OK) {
      observer.sent(0);
    }
  }

  @Override
  void release(boolean cancelled) {
    ChunkedReply reply = chunks;
    if (reply != null) {
      reply.cancel();
    }
  }
}
