package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.SlowRequest;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What is kept of a request until it is counted. It does not hold the request's values.
///
/// @param remote with the port
/// @param times null if the duration is not counted
/// @param delay null unless fair admission has delayed or refused the request
/// @param weight how many requests it stands for
record RequestSample(
    String method,
    ByteString key,
    String remote,
    String user,
    boolean isWrite,
    int receivedBytes,
    long sentBytes,
    String error,
    long startMillis,
    RequestTrace.@Nullable Times times,
    @Nullable Delay delay,
    int weight) {
  private static final int TEXT_MAX = 256;

  /// @param client the name that fair admission uses
  record Delay(Resource resource, String client, long nanos, boolean isRefused) {
    Delay {
      client = shortened(client);
    }
  }

  RequestSample {
    user = shortened(user);
    error = shortened(error);
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_MAX));
  }

  long nanos() {
    return times == null ? 0 : times.totalNanos();
  }

  String shortMethod() {
    return method.substring(method.lastIndexOf('.') + 1);
  }

  String host() {
    int port = remote.lastIndexOf(':');
    return port < 0 ? remote : remote.substring(0, port);
  }

  Counts counts() {
    return new Counts(
        isWrite ? 0 : weight, isWrite ? weight : 0, error.isEmpty() ? 0 : weight, (long) weight * receivedBytes,
        weight * sentBytes, weight * nanos());
  }

  void addDelayTo(DelayTable table) {
    if (delay != null) {
      table.add(
          new DelayTable.Name(delay.resource().label(), delay.client(), remote),
          new DelayFigures(delay.nanos() > 0 ? weight : 0, delay.isRefused() ? weight : 0, weight * delay.nanos()));
    }
  }

  long delayNanos() {
    return delay == null ? 0 : delay.nanos();
  }

  SlowRequest message(long memberId) {
    RequestTrace.Times phases = Objects.requireNonNull(times);
    return SlowRequest.newBuilder()
        .setMemberId(memberId)
        .setStartMillis(startMillis)
        .setMethod(shortMethod())
        .setKey(key)
        .setClient(remote)
        .setUser(user)
        .setError(error)
        .setSentBytes(sentBytes)
        .setNanos(phases.totalNanos())
        .setQueueNanos(phases.queueNanos())
        .setLogNanos(phases.logNanos())
        .setReplicationNanos(phases.replicationNanos())
        .setApplyNanos(phases.applyNanos())
        .setDelayNanos(delayNanos())
        .setResource(delay == null ? "" : delay.resource().label())
        .build();
  }
}
