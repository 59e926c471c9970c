package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.etcdserverpb.DeleteRangeResponse;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.env.Clock;
import dev.kvorum.env.log.LineLimit;
import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.inspect.activity.EndedRequest;
import dev.kvorum.state.RequestText;
import dev.kvorum.state.request.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Tells the log what slow calls asked and got (`--warning-unary-request-duration`), and at level debug all of them.
/// It also passes each request to the member's record of activity.
final class RequestStats {
  private static final Logger LOG = LoggerFactory.getLogger(RequestStats.class);

  private final Clock clock;
  private final long slowNanos;
  private final ActivityRecorder activity;
  private final LineLimit delayedRequests = new LineLimit(1);
  private final LineLimit traceLines = LineLimit.ofSlowRequests();
  private final LineLimit statsLines = LineLimit.ofSlowRequests();

  /// @param slowNanos calls that take longer are slow
  RequestStats(Clock clock, long slowNanos, ActivityRecorder activity) {
    this.clock = clock;
    this.slowNanos = slowNanos;
    this.activity = activity;
  }

  Clock clock() {
    return clock;
  }

  ActivityRecorder activity() {
    return activity;
  }

  /// Loaded at the first logged call, because it would cost every member's first call about 20 ms.
  private static final class TimeText {
    /// As the times of lines.
    static final DateTimeFormatter FORMAT =
        DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSXX").withZone(ZoneId.systemDefault());
  }

  /// What is counted of a request and its answer; -1 where etcd counts nothing.
  private record Counts(long requests, long requestBytes, long responses, long responseBytes) {
    static final Counts NONE = new Counts(-1, -1, -1, -1);
  }

  static String timeText(Instant time) {
    return TimeText.FORMAT.format(time);
  }

  /// @param answer the last of it, or all; null when the call was refused
  void end(RpcMethod method, EndedRequest ended, @Nullable Encoded answer) {
    if (!method.isInspection()) {
      activity.record(ended);
    }
    if (isOmittedFromLog(ended)) {
      return;
    }
    if (ended.nanos() > TraceLog.SLOW_NANOS && traceLines.tryAcquire(ended.endNanos())) {
      TraceLog.write(ended, activity.timesOf(ended), Instant.now());
    }
    if (!method.hasResponseStream()) {
      log(ended, answer);
    }
  }

  /// Of the slow requests that were mostly delayed, one a second is logged, so that a flood does not hide the others.
  boolean isOmittedFromLog(EndedRequest ended) {
    if (!ended.isMostlyDelayed() || ended.nanos() <= Math.min(slowNanos, TraceLog.SLOW_NANOS) || LOG.isDebugEnabled()) {
      return false;
    }
    return !delayedRequests.tryAcquire(ended.endNanos());
  }

  private void log(EndedRequest ended, @Nullable Encoded answer) {
    long took = ended.nanos();
    boolean everything = LOG.isDebugEnabled();
    if (!everything && (took <= slowNanos || !statsLines.tryAcquire(ended.endNanos()))) {
      return;
    }
    Counts counts = counts(ended, answer, ended.sentBytes());
    boolean told = counts != Counts.NONE && !(ended.request() instanceof Request.Txn && answer == null);
    Instant start = Instant.now().minusNanos(took);
    LOG.atLevel(everything ? Level.DEBUG : Level.WARN)
        .addKeyValue("start time", timeText(start))
        .addKeyValue("time spent", Duration.ofNanos(took))
        .addKeyValue("remote", ended.caller().remote())
        .addKeyValue("response type", "/" + ended.method())
        .addKeyValue("request count", counts.requests())
        .addKeyValue("request size", counts.requestBytes())
        .addKeyValue("response count", counts.responses())
        .addKeyValue("response size", counts.responseBytes())
        .addKeyValue("request content", told ? RequestText.of((Request) ended.request()) : "")
        .log("request stats");
  }

  private static Counts counts(EndedRequest ended, @Nullable Encoded answer, long answerBytes) {
    return switch (ended.request()) {
      case Request.Range ignored ->
          new Counts(0, ended.receivedBytes(), number(answer, RangeResponse.COUNT_FIELD_NUMBER), answerBytes);
      case Request.Put ignored -> new Counts(1, ended.receivedBytes(), 0, answerBytes);
      case Request.DeleteRange ignored ->
          new Counts(0, ended.receivedBytes(), number(answer, DeleteRangeResponse.DELETED_FIELD_NUMBER), answerBytes);
      case Request.Txn txn when answer != null -> {
        boolean succeeded = number(answer, TxnResponse.SUCCEEDED_FIELD_NUMBER) != 0;
        yield new Counts((succeeded ? txn.success() : txn.failure()).size(), ended.receivedBytes(), 0, answerBytes);
      }
      case Request.Txn ignored -> new Counts(0, 0, 0, 0);
      default -> Counts.NONE;
    };
  }

  private static long number(@Nullable Encoded answer, int field) {
    return answer == null ? 0 : EncodedFields.number(answer, field);
  }
}
