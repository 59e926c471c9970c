package dev.kvorum.server.tracing;

import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import io.opentelemetry.common.ComponentLoader;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.GrpcResponse;
import io.opentelemetry.sdk.common.export.GrpcSender;
import io.opentelemetry.sdk.common.export.GrpcSenderConfig;
import io.opentelemetry.sdk.common.export.GrpcSenderProvider;
import io.opentelemetry.sdk.common.export.GrpcStatusCode;
import io.opentelemetry.sdk.common.export.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the requests of the OTLP exporter through the transport of our client, without TLS and without compression.
/// A request that fails is not sent again.
final class OtlpSender implements GrpcSender {
  private final Cluster collector;
  private final String method;
  private final CallOptions options;

  private OtlpSender(String address, GrpcSenderConfig config) {
    ClusterSettings settings =
        ClusterSettings.of(List.of("http://" + address))
            .withKeepAlive(Duration.ZERO, Duration.ZERO) // by default, a gRPC server allows one ping in five minutes
            .withMessageLimits(
                Integer.MAX_VALUE, // the exporter has its own limit
                Math.clamp(config.getMaxResponseBodySize(), 0, Integer.MAX_VALUE));
    this.collector = Cluster.onDemand(settings, config.getConnectTimeout());
    this.method = config.getFullMethodName();
    this.options = CallOptions.within(config.getTimeout());
  }

  /// Makes an exporter use this sender. A service file would impose it on an application that embeds the server.
  ///
  /// @param address `host:port`
  static ComponentLoader loader(String address) {
    GrpcSenderProvider provider = config -> new OtlpSender(address, config);
    return new ComponentLoader() {
      @Override
      public <T> Iterable<T> load(Class<T> type) {
        return type.isInstance(provider) ? List.of(type.cast(provider)) : List.of();
      }
    };
  }

  @Override
  public void send(MessageWriter request, Consumer<GrpcResponse> onResponse, Consumer<Throwable> onError) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(request.getContentLength());
    try {
      request.writeMessage(bytes);
    } catch (IOException e) {
      onError.accept(e);
      return;
    }
    collector
        .ask(method, bytes.toByteArray(), options)
        .whenComplete(
            (message, failure) -> {
              switch (failure) {
                case null -> onResponse.accept(new Response(GrpcStatusCode.OK, null, message));
                case CallException status ->
                    onResponse.accept(
                        new Response(GrpcStatusCode.fromValue(status.code().number()), status.text(), new byte[0]));
                default -> onError.accept(failure);
              }
            });
  }

  @Override
  public CompletableResultCode shutdown() {
    collector.close();
    return CompletableResultCode.ofSuccess();
  }

  /// The components have the names of the interface's methods.
  private record Response(
      GrpcStatusCode getStatusCode, @Nullable String getStatusDescription, byte[] getResponseMessage)
      implements GrpcResponse {}
}
