package dev.kvorum.server.tracing;

import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.GrpcTarget;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where spans are sent. When it ceases to take them the log says so, once.
final class Collector implements SpanExporter {
  private static final Logger LOG = LoggerFactory.getLogger(Collector.class);

  private final ManagedChannel channel;
  private final SpanExporter exporter;
  private final AtomicBoolean takes = new AtomicBoolean(true);

  /// @throws IllegalArgumentException when `address` is no `host:port`
  @SuppressWarnings("deprecation") // a channel of the exporter's own making would bring threads of its own
  Collector(String address, EventLoops loops) {
    this.channel =
        channelTo(address)
            .eventLoopGroup(loops)
            .channelType(NioSocketChannel.class)
            .usePlaintext()
            .build();
    this.exporter = OtlpGrpcSpanExporter.builder().setChannel(channel).build();
  }

  private static NettyChannelBuilder channelTo(String address) {
    Matcher place = Pattern.compile("([\\w.-]*):([0-9]{1,5})").matcher(address);
    return place.matches()
        ? GrpcTarget.of(place.group(1), Integer.parseInt(place.group(2))).channelBuilder()
        : NettyChannelBuilder.forTarget(address);
  }

  @Override
  public CompletableResultCode export(Collection<SpanData> spans) {
    CompletableResultCode sent = exporter.export(spans);
    return sent.whenComplete(
        () -> {
          if (takes.getAndSet(sent.isSuccess()) && !sent.isSuccess()) {
            LOG.atWarn().addKeyValue("address", channel.authority()).log("the collector takes no traces");
          }
        });
  }

  @Override
  public CompletableResultCode flush() {
    return exporter.flush();
  }

  @Override
  public CompletableResultCode shutdown() {
    return exporter.shutdown().whenComplete(channel::shutdownNow);
  }
}
