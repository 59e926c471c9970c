package dev.kvorum.node.call;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.rpc.Rpc;
import java.io.IOException;

/// One served method, with the services that all of its calls share.
///
/// @param parser turns a request's bytes into a `Q`
record Endpoint<Q>(RpcMethod method, Rpc.Parse<Q> parser, CallServices services) {
  /// @throws EtcdException with etcd's text, if the request is too large or malformed
  Q parse(byte[] request) {
    if (request.length > services.requestBytesMax()) {
      throw EtcdException.receivedTooLarge(request.length, services.requestBytesMax());
    }
    try {
      return parser.from(request);
    } catch (IOException e) {
      throw EtcdException.of(GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
    }
  }
}
