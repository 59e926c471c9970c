package dev.kvorum.server.grpc;

import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.server.net.EventLoops;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.local.LocalAddress;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// grpc-java, without a port of its own: it serves the connections that others have accepted and found to be for it.
public final class GrpcServer {
  /// HTTP/2 header block limit: far above any client's, far below what hurts.
  static final int METADATA_BYTES_MAX = 1 << 20;

  private static final int WINDOWS = 256;
  private static final int WINDOW_MIN = 64 * 1024;
  private static final int WINDOW_MAX = 1 << 20;

  private final Server server;
  private final Runnable endStreams;
  private final MemoryBudget memory;
  private final GrpcLimits limits;
  private final GrpcDoor door = new GrpcDoor();

  /// @param loops that carry the connections
  public GrpcServer(RpcDispatcher calls, GrpcLimits limits, EventLoops loops) {
    this(new GrpcFront(calls), calls::endStreams, calls.memory(), limits, loops);
  }

  /// @param calls what is served
  /// @param endStreams ends what would not end by itself, once nobody new is let in
  /// @param memory in which calls are booked
  public GrpcServer(
      HandlerRegistry calls, Runnable endStreams, MemoryBudget memory, GrpcLimits limits, EventLoops loops) {
    this.endStreams = endStreams;
    this.memory = memory;
    this.limits = limits;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new LocalAddress("gRPC"))
            .channelFactory(() -> door)
            .bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops)
            // as its listener has it already; gRPC would complain where the client has gone meanwhile
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .directExecutor()
            .fallbackHandlerRegistry(calls)
            .addStreamTracerFactory(AccountTracer.factory(memory))
            .flowControlWindow(windowBytes())
            .maxInboundMessageSize(limits.readBytesMax())
            .maxInboundMetadataSize(METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(limits.streamsMax())
            .permitKeepAliveWithoutCalls(false);
    if (limits.keepAliveMinNanos() > 0) {
      builder.permitKeepAliveTime(limits.keepAliveMinNanos(), TimeUnit.NANOSECONDS);
    }
    PingInterval.set(builder, limits.pingNanos());
    // SilenceLimit comes first
    builder.keepAliveTimeout(2 * limits.answerNanos(), TimeUnit.NANOSECONDS);
    this.server = builder.build();
  }

  /// What a connection may send that nobody has asked for yet.
  private int windowBytes() {
    return (int) Math.clamp(memory.limitBytes() / WINDOWS, WINDOW_MIN, WINDOW_MAX);
  }

  /// What clients are told first of all.
  Http2Settings settings() {
    return new Http2Settings()
        .initialWindowSize(windowBytes())
        .maxConcurrentStreams(limits.streamsMax())
        .maxHeaderListSize(METADATA_BYTES_MAX);
  }

  public void start() throws IOException {
    server.start();
  }

  /// Takes over a connection, on its loop. What serves it will be added to its pipeline, and announces itself there
  /// with gRPC's event that negotiation begins.
  void take(Channel connection) {
    ChannelPipeline pipeline = connection.pipeline();
    pipeline.addFirst(new SilenceLimit(limits.silenceNanos()));
    door.let(connection);
  }

  /// Takes no more, tells clients to go elsewhere, and ends the streams.
  public void stop() {
    server.shutdown();
    endStreams.run();
  }

  /// Waits until every client has gone. @return false when some are left after that time
  public boolean awaitIdle(long timeoutNanos) throws InterruptedException {
    return server.awaitTermination(timeoutNanos, TimeUnit.NANOSECONDS);
  }
}
