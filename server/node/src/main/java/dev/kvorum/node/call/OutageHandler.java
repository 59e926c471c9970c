package dev.kvorum.node.call;

import dev.kvorum.member.host.Outage;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out a member's [ServingStatus] in the health service and the open streams, and reports it. Thread-safe.
final class OutageHandler {
  private static final Logger LOG = LoggerFactory.getLogger(OutageHandler.class);

  private final Supplier<ServingStatus> source;
  private final HealthService health;
  private final OpenStreams streams;
  private final MetricFamily<Gauge> outages;
  private final MetricFamily<Counter> endedStreams;
  private ServingStatus status = ServingStatus.SERVING;

  OutageHandler(Supplier<ServingStatus> source, HealthService health, OpenStreams streams, MetricsRegistry registry) {
    this.source = source;
    this.health = health;
    this.streams = streams;
    this.outages = registry.gauges("kvorum_member_not_serving", "Whether the member cannot serve clients.", "cause");
    this.endedStreams =
        registry.counters(
            "kvorum_streams_sent_away_total", "Client streams that were ended because the member could not serve.",
            "cause");
    for (Outage outage : Outage.values()) {
      outages.labels(outage.label());
      endedStreams.labels(outage.label());
    }
  }

  /// Reads the status itself, so that the calls of two threads cannot leave an old one in force.
  synchronized void update() {
    ServingStatus before = status;
    status = source.get();
    Outage outage = status.outage();
    if (status.equals(before)) {
      return;
    }
    for (Outage each : Outage.values()) {
      outages.labels(each.label()).set(each == outage);
    }
    health.set(outage == null);
    if (!status.sendsClientsAway()) {
      streams.admit();
    }
    if (outage == null) {
      LOG.info("the member serves clients again");
    } else if (outage != before.outage()) {
      int ended = status.sendsClientsAway() ? streams.sendAway(outage) : 0;
      endedStreams.labels(outage.label()).add(ended);
      LOG.atWarn()
          .addKeyValue("cause", outage.label())
          .addKeyValue("streams-sent-away", ended)
          .log("the member cannot serve clients");
    }
  }
}
