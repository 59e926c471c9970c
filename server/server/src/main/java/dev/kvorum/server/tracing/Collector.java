package dev.kvorum.server.tracing;

import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports spans to the collector. A failure is logged once, until an export succeeds again.
final class Collector implements SpanExporter {
  private static final Logger LOG = LoggerFactory.getLogger(Collector.class);
  /// A gRPC target: a host, a port or both, optionally after `dns:///`.
  private static final Pattern TARGET =
      Pattern.compile("(?:dns:(?://[^/]*)?/)?(?=.)([\\w.-]*|\\[[\\w:.%]+])(?::([0-9]{1,5}))?");
  private static final String DEFAULT_PORT = "80";

  private final String address;
  private final SpanExporter exporter;
  private final AtomicBoolean takes = new AtomicBoolean(true);

  /// @throws IllegalArgumentException when `target` is no `host:port`
  Collector(String target) {
    this.address = addressOf(target);
    this.exporter = OtlpGrpcSpanExporter.builder().setComponentLoader(OtlpSender.loader(address)).build();
  }

  static String addressOf(String target) {
    Matcher parts = TARGET.matcher(target);
    if (!parts.matches()) {
      throw new IllegalArgumentException("invalid host or port: " + target);
    }
    String host = parts.group(1).isEmpty() ? "localhost" : parts.group(1);
    return host + ":" + Objects.requireNonNullElse(parts.group(2), DEFAULT_PORT);
  }

  @Override
  public CompletableResultCode export(Collection<SpanData> spans) {
    CompletableResultCode sent = exporter.export(spans);
    return sent.whenComplete(
        () -> {
          if (takes.getAndSet(sent.isSuccess()) && !sent.isSuccess()) {
            LOG.atWarn().addKeyValue("address", address).log("the collector takes no traces");
          }
        });
  }

  @Override
  public CompletableResultCode flush() {
    return exporter.flush();
  }

  @Override
  public CompletableResultCode shutdown() {
    return exporter.shutdown();
  }
}
