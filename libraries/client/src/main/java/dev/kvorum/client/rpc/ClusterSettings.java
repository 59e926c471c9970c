package dev.kvorum.client.rpc;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a cluster is reached.
///
/// @param endpoints where its members listen: `host:port`, URLs of http and https, `unix:` and `unixs:` with a path
/// @param tls for endpoints that say nothing of it, and for those of `https:` and `unixs:`; null for what is usual
/// @param credentials null for none
/// @param keepAliveTime of silence, after which a member that owes answers is asked for a sign of life; servers take
///     more than one in five seconds for an attack
/// @param keepAliveTimeout after which it is left when it gives none
/// @param sendBytesMax the longest message to be sent
/// @param receiveBytesMax the longest message to be taken
public record ClusterSettings(
    List<String> endpoints,
    @Nullable Tls tls,
    @Nullable Credentials credentials,
    Duration keepAliveTime,
    Duration keepAliveTimeout,
    int sendBytesMax,
    int receiveBytesMax) {
  private static final Duration KEEP_ALIVE_TIME_MIN = Duration.ofSeconds(10);

  private static final Duration KEEP_ALIVE_TIMEOUT_DEFAULT = Duration.ofSeconds(20);
  /// Practically never. Sums of such durations fit into nanoseconds.
  static final Duration KEEP_ALIVE_MAX = Duration.ofDays(3_650);

  public ClusterSettings {
    endpoints = List.copyOf(endpoints);
  }

  /// With the limits that etcd's own client has.
  public static ClusterSettings of(List<String> endpoints) {
    return new ClusterSettings(
        endpoints, null, null, KEEP_ALIVE_TIME_MIN, Duration.ofSeconds(6), 2 << 20, Integer.MAX_VALUE);
  }

  public ClusterSettings withEndpoints(List<String> others) {
    return new ClusterSettings(
        others, tls, credentials, keepAliveTime, keepAliveTimeout, sendBytesMax, receiveBytesMax);
  }

  public ClusterSettings withTls(@Nullable Tls used) {
    return new ClusterSettings(
        endpoints, used, credentials, keepAliveTime, keepAliveTimeout, sendBytesMax, receiveBytesMax);
  }

  public ClusterSettings withCredentials(@Nullable Credentials shown) {
    return new ClusterSettings(endpoints, tls, shown, keepAliveTime, keepAliveTimeout, sendBytesMax, receiveBytesMax);
  }

  /// @param time raised to ten seconds, as gRPC for Go does; zero turns the regular pings off
  /// @param timeout zero for gRPC's default of 20 seconds
  public ClusterSettings withKeepAlive(Duration time, Duration timeout) {
    Duration usedTime = clamp(time, KEEP_ALIVE_TIME_MIN, KEEP_ALIVE_MAX);
    Duration usedTimeout = clamp(timeout, Duration.ZERO, KEEP_ALIVE_TIMEOUT_DEFAULT);
    return new ClusterSettings(endpoints, tls, credentials, usedTime, usedTimeout, sendBytesMax, receiveBytesMax);
  }

  private static Duration clamp(Duration given, Duration min, Duration ifUnset) {
    if (given.isZero() || given.isNegative()) {
      return ifUnset;
    }
    return given.compareTo(min) < 0 ? min : given.compareTo(KEEP_ALIVE_MAX) > 0 ? KEEP_ALIVE_MAX : given;
  }

  public ClusterSettings withMessageLimits(int sendBytes, int receiveBytes) {
    return new ClusterSettings(endpoints, tls, credentials, keepAliveTime, keepAliveTimeout, sendBytes, receiveBytes);
  }
}
