package dev.kvorum.proxy;

import dev.kvorum.server.config.ProxyConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Pings a silent member (`--dial-keepalive-time`), and fails the connection if the member stays silent.
final class UpstreamKeepAlive extends IdleStateHandler {
  /// As in grpc-go. Members close a connection that pings too often.
  private static final long INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);
  /// What grpc-go makes of a timeout of 0.
  private static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Http2ConnectionHandler http2;
  private final ProxyConfig config;
  private long reads;

  UpstreamKeepAlive(Http2ConnectionHandler http2, ProxyConfig config, long intervalNanos) {
    super(intervalNanos, 0, 0, TimeUnit.NANOSECONDS);
    this.http2 = http2;
    this.config = config;
  }

  /// 0 for no pings.
  static long firstIntervalNanos(ProxyConfig config) {
    long wantedNanos = config.cluster().keepaliveTimeNanos();
    return wantedNanos > 0 ? Math.max(wantedNanos, INTERVAL_NANOS_MIN) : 0;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    reads++;
    super.channelRead(context, message);
  }

  @Override
  protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
    if (config.traffic().pingsIdle() || http2.connection().numActiveStreams() > 0) {
      http2.encoder().writePing(context, false, 0, context.newPromise());
      context.flush();
      long before = reads;
      Runnable check =
          () -> {
            if (reads == before && context.channel().isOpen()) {
              context.fireExceptionCaught(new IOException("no answer to a ping"));
            }
          };
      long timeoutNanos = config.cluster().keepaliveTimeoutNanos();
      context.executor().schedule(check, timeoutNanos > 0 ? timeoutNanos : DEFAULT_TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    }
  }
}
