package dev.kvorum.server.grpc;

import dev.kvorum.node.call.RpcDispatcher;
import java.util.concurrent.TimeUnit;

/// How gRPC's connections are kept; see etcd's `--grpc-keepalive-*` and `--max-*`.
///
/// @param maxConcurrentStreams 0 for any number
/// @param keepAliveMinNanos how long a client has to wait between pings; 0 for gRPC's five minutes
/// @param keepAliveIntervalNanos after which a silent client is pinged; gRPC's two hours when this or the time it has
///     to answer is 0
public record GrpcLimits(
    int maxRequestBytes,
    long maxConcurrentStreams,
    long keepAliveMinNanos,
    long keepAliveIntervalNanos,
    long keepAliveTimeoutNanos) {
  /// Twice as much is still a number.
  private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

  /// Requests up to this size are read in full, so that they are refused in etcd's words.
  private static final long READ_BYTES_MIN = 16 << 20;

  /// Our own refusal comes first, in etcd's words; this only bounds what is read before it.
  int readBytesMax() {
    long requestBytesMax = (long) maxRequestBytes + RpcDispatcher.REQUEST_OVERHEAD_BYTES;
    return (int) Math.min(Integer.MAX_VALUE, Math.max(READ_BYTES_MIN, 2 * requestBytesMax));
  }

  int streamsMax() {
    return maxConcurrentStreams == 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, maxConcurrentStreams);
  }

  private boolean areSet() {
    return keepAliveIntervalNanos > 0 && keepAliveTimeoutNanos > 0;
  }

  long pingNanos() {
    return areSet()
        ? Math.clamp(keepAliveIntervalNanos, PingInterval.LEAST_NANOS, FOREVER_NANOS)
        : TimeUnit.HOURS.toNanos(2);
  }

  long answerNanos() {
    return areSet() ? Math.min(keepAliveTimeoutNanos, FOREVER_NANOS) : TimeUnit.SECONDS.toNanos(20);
  }

  /// How long a client may say nothing, not even in answer to a ping.
  long silenceNanos() {
    return pingNanos() + answerNanos();
  }
}
