package dev.kvorum.node.call;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import org.jspecify.annotations.Nullable;

/// A call with exactly one request, which is handled when the client has closed its side.
abstract class SingleRequestCall<Q> extends ServedCall<Q> {
  private byte @Nullable [] request;

  SingleRequestCall(Call call, Endpoint<Q> endpoint) {
    super(call, endpoint);
  }

  abstract void handle(byte[] request);

  @Override
  void open() {
    call.request(2); // a second request is an error, which must be seen
  }

  @Override
  final void handleMessage(byte[] message) {
    if (request != null) {
      throw EtcdException.of(GrpcCode.INTERNAL, "Too many requests");
    }
    request = message;
  }

  @Override
  final void handleHalfClose() {
    byte[] message = request;
    if (message == null) {
      throw EtcdException.of(GrpcCode.INTERNAL, "Half-closed without a request");
    }
    request = null;
    handle(message);
  }
}
