package dev.kvorum.node.call;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.metrics.Histogram;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Counts calls by method: `grpc_server_*` and etcd's metrics of client traffic. Thread-safe.
public final class RpcMetrics {
  /// Further client versions count as `unknown`, because a client can send any text.
  private static final int VERSIONS_MAX = 64;

  private static final double[] SECONDS = {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10};

  /// The streams whose failures etcd counts, with their values of the label `API`.
  private static final Map<String, String> STREAM_APIS =
      Map.of("etcdserverpb.Watch/Watch", "watch", "etcdserverpb.Lease/LeaseKeepAlive", "lease-keepalive");

  private final EtcdMetrics metrics;
  private final MetricFamily<Counter> started;
  private final MetricFamily<Counter> handled;
  private final MetricFamily<Counter> received;
  private final MetricFamily<Counter> sent;
  private final @Nullable MetricFamily<Histogram> duration;
  private final LongSupplier nanos;
  private final Map<String, MethodCounters> methods = new ConcurrentHashMap<>();

  /// @param extensive true for `--metrics=extensive`, which adds latency histograms
  /// @param nanos a monotonic clock
  public RpcMetrics(EtcdMetrics metrics, boolean extensive, LongSupplier nanos) {
    this.metrics = metrics;
    this.nanos = nanos;
    MetricsRegistry registry = metrics.registry();
    String[] labels = {"grpc_type", "grpc_service", "grpc_method"};
    started = registry.counters("grpc_server_started_total", "Calls started.", labels);
    handled =
        registry.counters(
            "grpc_server_handled_total", "Calls ended, by code.", labels[0], labels[1], labels[2], "grpc_code");
    received = registry.counters("grpc_server_msg_received_total", "Messages received.", labels);
    sent = registry.counters("grpc_server_msg_sent_total", "Messages sent.", labels);
    duration =
        extensive ? registry.histograms("grpc_server_handling_seconds", "Call latency.", SECONDS, labels) : null;
  }

  /// Lists the method's metrics with zeros, before its first call.
  public void list(RpcMethod method) {
    countersOf(method);
  }

  public CallObserver started(RpcMethod method, String clientApiVersion) {
    MethodCounters counters = countersOf(method);
    counters.startedCalls.increment();
    counters.requestsOf(clientApiVersion).increment();
    return new CountedCall(counters, duration == null ? 0 : nanos.getAsLong());
  }

  private MethodCounters countersOf(RpcMethod method) {
    MethodCounters known = methods.get(method.fullName());
    return known != null ? known : methods.computeIfAbsent(method.fullName(), name -> new MethodCounters(method));
  }

  private final class MethodCounters {
    private final Counter startedCalls;
    private final Counter receivedMessages;
    private final Counter sentMessages;
    private final Counter[] handledByCode = new Counter[GrpcCode.values().length];
    private final @Nullable Histogram seconds;
    private final String clientType;
    private final @Nullable String streamApi;
    private final Map<String, Counter> requestsByVersion = new ConcurrentHashMap<>();

    MethodCounters(RpcMethod method) {
      String type = method.type().name().toLowerCase(Locale.ROOT);
      String service = method.service();
      String name = method.name();
      startedCalls = started.labels(type, service, name);
      receivedMessages = received.labels(type, service, name);
      sentMessages = sent.labels(type, service, name);
      for (GrpcCode code : GrpcCode.values()) {
        handledByCode[code.number()] = handled.labels(type, service, name, code.label());
      }
      seconds = duration == null ? null : duration.labels(type, service, name);
      clientType = method.hasResponseStream() ? "stream" : "unary";
      streamApi = STREAM_APIS.get(method.fullName());
    }

    Counter requestsOf(String clientApiVersion) {
      Counter known = requestsByVersion.get(clientApiVersion);
      if (known != null) {
        return known;
      }
      boolean distinct = !clientApiVersion.isEmpty() && requestsByVersion.size() < VERSIONS_MAX;
      return requestsByVersion.computeIfAbsent(
          distinct ? clientApiVersion : "unknown", version -> metrics.clientRequests.labels(clientType, version));
    }
  }

  private final class CountedCall implements CallObserver {
    private final MethodCounters counters;
    private final long startedNanos;

    CountedCall(MethodCounters counters, long startedNanos) {
      this.counters = counters;
      this.startedNanos = startedNanos;
    }

    @Override
    public void received(int bytes) {
      counters.receivedMessages.increment();
      metrics.clientReceivedBytes.add(bytes);
    }

    @Override
    public void sent(int bytes) {
      counters.sentMessages.increment();
      metrics.clientSentBytes.add(bytes);
    }

    @Override
    public void ended(GrpcCode code) {
      counters.handledByCode[code.number()].increment();
      // a stream ends with these codes when a request is malformed or too large, or finds no memory
      if (counters.streamApi != null && (code == GrpcCode.INTERNAL || code == GrpcCode.RESOURCE_EXHAUSTED)) {
        metrics.streamFailures.labels("receive", counters.streamApi).increment();
      }
      if (counters.seconds != null) {
        counters.seconds.observeNanos(nanos.getAsLong() - startedNanos);
      }
    }
  }
}
