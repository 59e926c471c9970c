package dev.kvorum.node.call;

import dev.kvorum.env.GoDuration;
import dev.kvorum.inspect.activity.EndedRequest;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.request.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes etcd's `trace` line for a slow request on keys, with the time of each phase. Thread-safe.
final class TraceLog {
  private static final Logger LOG = LoggerFactory.getLogger(TraceLog.class);

  /// As in etcd, no flag changes it.
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final Map<String, String> OPERATIONS =
      Map.of(
          "etcdserverpb.KV/Range", "range",
          "etcdserverpb.KV/RangeStream", "range_streaming",
          "etcdserverpb.KV/Put", "put",
          "etcdserverpb.KV/DeleteRange", "delete_range",
          "etcdserverpb.KV/Txn", "transaction",
          "etcdserverpb.KV/Compact", "compact");

  private TraceLog() {}

  static void write(EndedRequest request, RequestTrace.Times times, Instant end) {
    String operation = OPERATIONS.get(request.method());
    if (operation == null) {
      return;
    }
    List<String> steps =
        List.of(
            step("queue", times.queueNanos()), step("log", times.logNanos()),
            step("replication", times.replicationNanos()), step("apply", times.applyNanos()));
    LOG.atInfo()
        .addKeyValue("trace_id", ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE))
        .addKeyValue("operation", operation)
        .addKeyValue("detail", detail(request))
        .addKeyValue("duration", Duration.ofNanos(times.totalNanos()))
        .addKeyValue("start", RequestStats.timeText(end.minusNanos(times.totalNanos())))
        .addKeyValue("end", RequestStats.timeText(end))
        .addKeyValue("steps", steps)
        .addKeyValue("step_count", steps.size())
        .log("trace");
  }

  private static String step(String phase, long nanos) {
    return "'" + phase + "'  (duration: " + GoDuration.format(nanos) + ")";
  }

  private static String detail(EndedRequest request) {
    String key = (request.request() instanceof Request.Range ? "range_begin:" : "key:") + request.key().toStringUtf8();
    RequestTrace trace = request.caller().trace();
    Resource resource = trace.limitedBy();
    return "{" + (request.key().isEmpty() ? "" : key + "; ")
        + "req_size:" + request.receivedBytes() + "; response_size:" + request.sentBytes()
        + "; remote:" + request.caller().remote() + "; "
        + (resource == null ? "" : "delay:" + GoDuration.format(trace.delayNanos()) + " for " + resource.label() + "; ")
        + (request.error().isEmpty() ? "" : "error:" + request.error() + "; ") + "}";
  }
}
