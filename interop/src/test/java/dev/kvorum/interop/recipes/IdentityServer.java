package dev.kvorum.interop.recipes;

import com.google.protobuf.StringValue;
import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/// A registered server of the gRPC method that [GoClient] also serves. The answer is `ID@AUTHORITY`.
record IdentityServer(Server server, ServiceRegistration registration) implements AutoCloseable {
  private static final MethodDescriptor.Marshaller<StringValue> TEXT =
      ProtoUtils.marshaller(StringValue.getDefaultInstance());
  private static final MethodDescriptor<StringValue, StringValue> METHOD =
      MethodDescriptor.newBuilder(TEXT, TEXT)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Identity/Get")
          .build();

  static IdentityServer start(Etcd etcd, String service, String id) throws IOException {
    ServerCallHandler<StringValue, StringValue> handler =
        (call, headers) -> answer(id + "@" + call.getAuthority()).startCall(call, headers);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(ServerServiceDefinition.builder("test.Identity").addMethod(METHOD, handler).build())
            .build()
            .start();
    ServiceInstance instance = new ServiceInstance(id, "127.0.0.1:" + server.getPort(), Map.of());
    return new IdentityServer(server, ServiceRegistration.register(etcd, service, instance));
  }

  private static ServerCallHandler<StringValue, StringValue> answer(String text) {
    return ServerCalls.asyncUnaryCall(
        (_, response) -> {
          response.onNext(StringValue.of(text));
          response.onCompleted();
        });
  }

  static String call(ManagedChannel channel) {
    return ClientCalls.blockingUnaryCall(channel, METHOD, CallOptions.DEFAULT, StringValue.of("")).getValue();
  }

  @Override
  public void close() {
    registration.close();
    server.shutdownNow();
  }
}
