package dev.kvorum.server.front;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.http2.Http2Options;
import java.util.concurrent.TimeUnit;

/// The limits of a gRPC port, as etcd's `--grpc-keepalive-*` and `--max-*` flags state them.
///
/// @param messageBytesMax the largest request message
/// @param maxConcurrentStreams 0 for any number
/// @param keepAliveMinNanos the time that a client must wait between pings; 0 for gRPC's five minutes
/// @param keepAliveIntervalNanos the time after which a silent client is pinged. If this or the timeout is 0, both have
///     gRPC's defaults.
public record GrpcLimits(
    int messageBytesMax,
    long maxConcurrentStreams,
    long keepAliveMinNanos,
    long keepAliveIntervalNanos,
    long keepAliveTimeoutNanos) {
  private static final long DEFAULT_MIN_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long DEFAULT_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(2);
  private static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /// As in grpc-go.
  private static final long INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  Http2Options toHttp2Options(MemoryBudget memory) {
    boolean keepAliveSet = keepAliveIntervalNanos > 0 && keepAliveTimeoutNanos > 0;
    return new Http2Options(
        maxConcurrentStreams == 0 ? Integer.MAX_VALUE : Math.clamp(maxConcurrentStreams, 1, Integer.MAX_VALUE),
        keepAliveMinNanos > 0 ? keepAliveMinNanos : DEFAULT_MIN_NANOS,
        keepAliveSet ? Math.max(keepAliveIntervalNanos, INTERVAL_NANOS_MIN) : DEFAULT_INTERVAL_NANOS,
        keepAliveSet ? keepAliveTimeoutNanos : DEFAULT_TIMEOUT_NANOS,
        memory);
  }
}
