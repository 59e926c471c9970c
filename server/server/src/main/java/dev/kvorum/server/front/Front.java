package dev.kvorum.server.front;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http2.Http2Connection;
import dev.kvorum.server.http2.Http2Options;
import dev.kvorum.server.http2.StreamHandler;
import dev.kvorum.server.net.ClientMemory;
import dev.kvorum.server.net.SpillFile;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Function;

/// Serves the connections of clients. The `serve` methods are called on the event loop of a connection.
public final class Front {
  private final Function<GrpcCall, CallListener> calls;
  private final int messageBytesMax;
  private final Http2Options options;
  private final ClientMemory connections;

  /// @param calls starts each gRPC call, as [dev.kvorum.node.call.CallHandler#start] does
  /// @param memory the budget to which connections and calls are charged
  public Front(Function<GrpcCall, CallListener> calls, GrpcLimits limits, MemoryBudget memory) {
    this(calls, limits, memory, SpillFile.inTemporaryDirectory(memory));
  }

  public Front(Function<GrpcCall, CallListener> calls, GrpcLimits limits, MemoryBudget memory, SpillFile spillFile) {
    this.calls = calls;
    this.messageBytesMax = limits.messageBytesMax();
    this.options = limits.toHttp2Options(memory);
    this.connections = new ClientMemory(memory, spillFile);
  }

  /// Serves gRPC and plain HTTP. On HTTP/2, one connection may carry both.
  ///
  /// With TLS, etcd serves such a port through Go's HTTP server, which does not know gRPC's rules for pings.
  public void serveGrpcAndHttp(ChannelPipeline pipeline, HttpFront http) {
    Function<Http2Connection, StreamHandler> byContentType =
        connection -> {
          if (pipeline.get(SslHandler.class) != null) {
            connection.liftPingRules();
          }
          StreamHandler grpc = grpcRequests(connection);
          StreamHandler plain = http.http2Requests(connection);
          return (stream, headers) -> (GrpcRequests.isGrpc(headers) ? grpc : plain).open(stream, headers);
        };
    if (connections.tryAdd(pipeline.channel())) {
      pipeline.addLast(new ProtocolSelector(pipeline.channel(), http::addTo, line -> addHttp2(line, byContentType)));
    }
  }

  /// Serves only gRPC, because plain HTTP has a port of its own.
  public void serveGrpc(ChannelPipeline pipeline) {
    if (connections.tryAdd(pipeline.channel())) {
      pipeline.addLast(
          new ProtocolSelector(pipeline.channel(), ChannelPipeline::close, line -> addHttp2(line, this::grpcRequests)));
    }
  }

  /// Serves only plain HTTP. As in etcd, HTTP/2 is available only over TLS.
  public void serveHttp(ChannelPipeline pipeline, HttpFront http) {
    if (connections.tryAdd(pipeline.channel())) {
      addHttp(pipeline, http);
    }
  }

  /// Like [#serveHttp], but also when there is no memory for more clients: for probes and metrics.
  public void serveMonitoring(ChannelPipeline pipeline, HttpFront http) {
    connections.add(pipeline.channel());
    addHttp(pipeline, http);
  }

  private void addHttp(ChannelPipeline pipeline, HttpFront http) {
    if (pipeline.get(SslHandler.class) == null) {
      http.addTo(pipeline);
    } else {
      Function<Http2Connection, StreamHandler> plain =
          connection -> {
            connection.liftPingRules();
            return http.http2Requests(connection);
          };
      pipeline.addLast(new ProtocolSelector(pipeline.channel(), http::addTo, line -> addHttp2(line, plain)));
    }
  }

  private StreamHandler grpcRequests(Http2Connection connection) {
    return new GrpcRequests(connection, calls, options.memory(), messageBytesMax);
  }

  private void addHttp2(ChannelPipeline pipeline, Function<Http2Connection, StreamHandler> newHandler) {
    pipeline.addLast(new Http2Connection(pipeline.channel(), options, newHandler));
  }
}
