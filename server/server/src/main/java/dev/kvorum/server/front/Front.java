package dev.kvorum.server.front;

import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http2.Http2Connection;
import dev.kvorum.server.http2.Http2Options;
import dev.kvorum.server.http2.StreamHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Serves the connections of clients, and closes them gracefully when the server stops. The `serve` methods are called
/// on the event loop of a connection, the others on any thread.
public final class Front {
  private final Function<GrpcCall, CallListener> calls;
  private final int messageBytesMax;
  private final Http2Options options;
  private final Set<Http2Connection> connections = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;

  /// @param calls starts each gRPC call, as [dev.kvorum.node.call.CallHandler#start] does
  /// @param memory the budget to which calls are charged
  public Front(Function<GrpcCall, CallListener> calls, GrpcLimits limits, MemoryBudget memory) {
    this.calls = calls;
    this.messageBytesMax = limits.messageBytesMax();
    this.options = limits.toHttp2Options(memory);
  }

  /// Serves gRPC and plain HTTP. On HTTP/2, one connection may carry both.
  public void serveGrpcAndHttp(ChannelPipeline pipeline, HttpFront http) {
    Function<Http2Connection, StreamHandler> byContentType =
        connection -> {
          StreamHandler grpc = grpcRequests(connection);
          StreamHandler plain = http.http2Requests(connection);
          return (stream, headers) -> (GrpcRequests.isGrpc(headers) ? grpc : plain).open(stream, headers);
        };
    pipeline.addLast(new ProtocolSelector(pipeline.channel(), http::addTo, line -> addHttp2(line, byContentType)));
  }

  /// Serves only gRPC, because plain HTTP has a port of its own.
  public void serveGrpc(ChannelPipeline pipeline) {
    pipeline.addLast(
        new ProtocolSelector(pipeline.channel(), ChannelPipeline::close, line -> addHttp2(line, this::grpcRequests)));
  }

  /// Serves only plain HTTP. As in etcd, HTTP/2 is available only over TLS.
  public void serveHttp(ChannelPipeline pipeline, HttpFront http) {
    if (pipeline.get(SslHandler.class) == null) {
      http.addTo(pipeline);
    } else {
      pipeline.addLast(
          new ProtocolSelector(pipeline.channel(), http::addTo, line -> addHttp2(line, http::http2Requests)));
    }
  }

  private StreamHandler grpcRequests(Http2Connection connection) {
    return new GrpcRequests(connection.channel(), calls, options.memory(), messageBytesMax);
  }

  private void addHttp2(ChannelPipeline pipeline, Function<Http2Connection, StreamHandler> newHandler) {
    Channel channel = pipeline.channel();
    Http2Connection connection = new Http2Connection(channel, options, newHandler);
    pipeline.addLast(connection);
    connections.add(connection);
    channel.closeFuture().addListener(closed -> connections.remove(connection));
    if (stopping) {
      connection.closeGracefully();
    }
  }

  /// Tells all HTTP/2 clients to open no more streams. Each connection closes when its streams are complete.
  public void stop() {
    stopping = true;
    for (Http2Connection connection : connections) {
      connection.channel().eventLoop().execute(connection::closeGracefully);
    }
  }

  /// Waits until the HTTP/2 connections are closed, or until the time is over.
  public void awaitClosed(long timeoutNanos) throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    for (Http2Connection connection : connections) {
      connection.channel().closeFuture().await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }
}
