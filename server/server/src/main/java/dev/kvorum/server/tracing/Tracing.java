package dev.kvorum.server.tracing;

import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallObserver;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.server.config.ServerConfig;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a span for each call that its caller traces, or that the sampling rate picks, to a collector (OTLP by gRPC).
///
/// Calls never wait for the collector. Spans are dropped when their queue is full.
public final class Tracing implements CallTracer {
  private static final Logger LOG = LoggerFactory.getLogger(Tracing.class);
  private static final double MILLION = 1e6;
  private static final long END_MILLIS = 300;

  private final SdkTracerProvider provider;
  private final Tracer tracer;

  private Tracing(ServerConfig.Tracing config, Collector collector) {
    ResourceBuilder service = Resource.builder().put("service.name", config.serviceName());
    if (!config.instanceId().isEmpty()) {
      service.put("service.instance.id", config.instanceId());
    }
    this.provider =
        SdkTracerProvider.builder()
            .setResource(service.build())
            .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(config.samplesPerMillion() / MILLION)))
            .addSpanProcessor(BatchSpanProcessor.builder(collector).build())
            .build();
    this.tracer = provider.get("go.etcd.io/etcd");
  }

  /// An invalid address is logged and disables tracing, but does not stop the server.
  public static CallTracer start(ServerConfig.Tracing config) {
    try {
      return new Tracing(config, new Collector(config.address()));
    } catch (IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("address", config.address())
          .addKeyValue("error", e.getMessage())
          .log("nothing is traced: --distributed-tracing-address takes host:port");
      return NONE;
    }
  }

  @Override
  public CallObserver follow(Call call, CallObserver counted) {
    Span span =
        tracer.spanBuilder(call.method())
            .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), call, Headers.INSTANCE))
            .setSpanKind(SpanKind.SERVER)
            .setAttribute("rpc.system.name", "grpc")
            .setAttribute("rpc.method", call.method())
            .startSpan();
    return span.isRecording() ? new TracedCall(tracer, span, counted) : counted;
  }

  @Override
  public void end() {
    provider.shutdown().join(END_MILLIS, TimeUnit.MILLISECONDS);
  }

  private enum Headers implements TextMapGetter<Call> {
    INSTANCE;

    @Override
    @Deprecated // deprecated, but still abstract
    public Iterable<String> keys(Call call) {
      return W3CTraceContextPropagator.getInstance().fields();
    }

    @Override
    public @Nullable String get(@Nullable Call call, String name) {
      return call == null ? null : call.metadata(name);
    }
  }
}
