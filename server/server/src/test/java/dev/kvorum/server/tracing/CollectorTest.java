package dev.kvorum.server.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.testing.Ports;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CollectorTest {
  @ParameterizedTest
  @CsvSource({
    "otel_1.example:4317, otel_1.example:4317", ":4317, localhost:4317", "[::1]:4317, [::1]:4317",
    "dns:///otel:4317, otel:4317", "dns:4317, dns:4317", "otel, otel:80"
  })
  void aTargetNamesAnAddress(String target, String address) {
    assertThat(Collector.addressOf(target)).isEqualTo(address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "dns:///", "127.0.0.1:no port", "http://otel:4317", "a:1:2"})
  void aMalformedTargetIsRefused(String target) {
    assertThatIllegalArgumentException().isThrownBy(() -> Collector.addressOf(target));
  }

  @Test
  void anExportFailsWhenTheConnectionIsRefused() {
    Collector collector = new Collector("127.0.0.1:" + Ports.reserve());
    assertFails(collector.export(oneSpan()));
    assertThat(collector.shutdown().isSuccess()).isTrue();
  }

  @Test
  void aShutdownDoesNotWaitForASilentCollector() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(30_000);
      Collector collector = new Collector("127.0.0.1:" + silent.getLocalPort());
      CompletableResultCode sent = collector.export(oneSpan());
      try (Socket connection = silent.accept()) {
        assertThat(collector.shutdown().isSuccess()).isTrue();
        assertFails(sent);
        connection.setSoTimeout(30_000);
        connection.getInputStream().readAllBytes(); // returns when the connection is closed
      }
    }
  }

  private static void assertFails(CompletableResultCode sent) {
    assertThat(sent.join(30, TimeUnit.SECONDS).isDone()).isTrue();
    assertThat(sent.isSuccess()).isFalse();
  }

  private static List<SpanData> oneSpan() {
    SpanProcessor discard = SimpleSpanProcessor.create(SpanExporter.composite());
    try (SdkTracerProvider provider = SdkTracerProvider.builder().addSpanProcessor(discard).build()) {
      return List.of(((ReadableSpan) provider.get("test").spanBuilder("put").startSpan()).toSpanData());
    }
  }
}
