package dev.kvorum.grpc;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.ServiceRegistration;
import io.grpc.CallOptions;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/// A registered gRPC server whose only method returns the server's name.
record NamedServer(Server server, ServiceRegistration registration) implements AutoCloseable {
  private static final MethodDescriptor<String, String> METHOD =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Name/Get")
          .build();

  private static final class Text implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String text) {
      return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  static NamedServer start(Etcd etcd, String service, String name) throws IOException {
    return start(etcd, service, name, InsecureServerCredentials.create());
  }

  static NamedServer start(Etcd etcd, String service, String name, ServerCredentials credentials) throws IOException {
    ServerCalls.UnaryMethod<String, String> handler =
        (_, response) -> {
          response.onNext(name);
          response.onCompleted();
        };
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("localhost", 0), credentials)
            .addService(
                ServerServiceDefinition.builder("test.Name")
                    .addMethod(METHOD, ServerCalls.asyncUnaryCall(handler))
                    .build())
            .build()
            .start();
    return new NamedServer(server, ServiceRegistration.register(etcd, service, "localhost:" + server.getPort()));
  }

  /// The name of the server that answers, or the status of the failure.
  static String call(ManagedChannel channel) {
    try {
      return ClientCalls.blockingUnaryCall(channel, METHOD, CallOptions.DEFAULT, "");
    } catch (StatusRuntimeException e) {
      return e.getStatus().toString();
    }
  }

  @Override
  public void close() {
    registration.close();
    server.shutdownNow();
  }
}
