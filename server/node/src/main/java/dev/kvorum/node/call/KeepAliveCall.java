package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.rpc.Rpc;

/// A stream of lease renewals. The next request is read when the previous one has been answered.
final class KeepAliveCall<Q> extends ServedCall<Q> implements Reply<Encoded> {
  private final Rpc.Handler<Q> handler;
  private boolean renewing;
  private boolean halfClosed;
  private boolean waitingForRoom;

  KeepAliveCall(Call call, Endpoint<Q> endpoint, Rpc.Handler<Q> handler) {
    super(call, endpoint);
    this.handler = handler;
  }

  @Override
  void open() {
    admitStream();
    if (!hasEnded()) {
      call.sendHeaders();
      call.request(1);
    }
  }

  @Override
  void handleMessage(byte[] message) {
    observer.received(message.length);
    renewing = true;
    Q request = endpoint.parse(message);
    beginRequest(request, message.length);
    handler.call(request, caller, this);
  }

  @Override
  public void complete(Encoded response) {
    call.loop().dispatch(() -> send(response));
  }

  private void send(Encoded response) {
    if (hasEnded()) {
      return;
    }
    renewing = false;
    call.send(response);
    sent(response.size());
    endRequest(null, "");
    if (halfClosed) {
      end(GrpcCode.OK, "");
    } else if (call.isReady()) {
      call.request(1);
    } else {
      waitingForRoom = true;
    }
  }

  @Override
  public void onReady() {
    if (waitingForRoom) {
      waitingForRoom = false;
      call.request(1);
    }
  }

  @Override
  void handleHalfClose() {
    halfClosed = true;
    if (!renewing) {
      end(GrpcCode.OK, "");
    }
  }
}
