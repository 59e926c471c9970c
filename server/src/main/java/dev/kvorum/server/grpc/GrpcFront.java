package dev.kvorum.server.grpc;

import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.call.RpcMethod;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// Passes the calls of grpc-java to the member's [RpcDispatcher].
final class GrpcFront extends HandlerRegistry {
  private final RpcDispatcher dispatcher;

  GrpcFront(RpcDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
    RpcMethod method = dispatcher.method(fullName);
    return ServerMethodDefinition.create(
        RawMethod.of(fullName, method != null && !method.hasResponseStream()),
        authority == null ? GrpcFront::reject : (call, headers) -> new GrpcCall(call, headers).start(dispatcher));
  }

  private static ServerCall.Listener<byte[]> reject(ServerCall<byte[], InputStream> call, Metadata headers) {
    call.close(Status.INTERNAL.withDescription("no host or :authority header present"), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
