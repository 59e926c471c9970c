package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Ports;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// gRPC proxies in this process, on free ports of the loopback.
public final class TestProxy {
  private TestProxy() {}

  /// Starts a proxy with two endpoints: a port on which nothing listens, and then the loopback port `port`.
  ///
  /// @param flags more flags; `--endpoints` replaces the two endpoints
  public static GrpcProxy start(int port, EventLoops loops, String... flags) throws Exception {
    GrpcProxy proxy = new GrpcProxy(config(port, flags), loops, Connections.unlimited());
    proxy.start();
    return proxy;
  }

  /// Describes any method, with its messages as bytes.
  static MethodDescriptor<byte[], byte[]> rawMethod(String fullName) {
    MethodDescriptor.Marshaller<byte[]> bytes =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
          }

          @Override
          public byte[] parse(InputStream stream) {
            try {
              return stream.readAllBytes();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };
    return MethodDescriptor.newBuilder(bytes, bytes)
        .setFullMethodName(fullName)
        .setType(MethodDescriptor.MethodType.UNKNOWN)
        .build();
  }

  static ProxyConfig config(int port, String... flags) {
    String endpoint = "127.0.0.1:" + port;
    String absent = "127.0.0.1:" + Ports.reserve();
    List<String> words = new ArrayList<>(List.of("grpc-proxy", "start", "--listen-addr=127.0.0.1:0"));
    words.addAll(List.of(flags));
    if (words.stream().noneMatch(word -> word.startsWith("--endpoints="))) {
      words.add("--endpoints=" + absent + "," + endpoint);
    }
    StartRequest request = Arguments.read("etcd", words, Map.of(), () -> "");
    assertThat(request).isInstanceOf(StartRequest.Mediate.class);
    return ((StartRequest.Mediate) request).config();
  }
}
