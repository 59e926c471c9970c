package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.host.Outage;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.Rpc;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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

  /// Go's client logs in before it resumes a watch, and closes the watch if the login fails with one of etcd's errors,
  /// such as a timeout. It repeats a login that fails with the outage's error. Clients that are not sent
  /// away get etcd's error.
  <Q> Rpc.Handler<Q> forLogins(RequestHeaders headers, Rpc.Handler<Q> handler) {
    if (!streams.policy().concerns(headers)) {
      return handler;
    }
    return (request, caller, reply) -> handler.call(request, caller, new LoginReply(reply, source.get().outage()));
  }

  private final class LoginReply implements Reply<Encoded> {
    private final Reply<Encoded> reply;
    private final @Nullable Outage atStart;

    LoginReply(Reply<Encoded> reply, @Nullable Outage atStart) {
      this.reply = reply;
      this.atStart = atStart;
    }

    @Override
    public void complete(Encoded answer) {
      reply.complete(answer);
    }

    @Override
    public void refuse(EtcdException why) {
      Outage outage = atStart != null ? atStart : source.get().outage();
      boolean isTemporary = why.code() == GrpcCode.UNAVAILABLE || why.code() == GrpcCode.DEADLINE_EXCEEDED;
      reply.refuse(outage != null && isTemporary ? outage.refusal() : why);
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
    boolean acts = outage == Outage.DAMAGED || streams.policy() != SendAway.NONE;
    health.set(!acts || !status.othersDoBetter());
    if (outage == null) {
      LOG.info("the member serves clients again");
    } else if (outage != before.outage()) {
      LOG.atWarn().addKeyValue("cause", outage.label()).log("the member cannot serve clients");
    }
    if (outage == null || !acts || !status.sendsClientsAway()) {
      streams.admit();
    } else if (outage != before.outage() || !before.sendsClientsAway()) {
      LOG.atInfo().addKeyValue("cause", outage.label()).log("the member sends clients to other members");
      Counter ended = endedStreams.labels(outage.label());
      streams.sendAway(outage, () -> ended.add(1));
    }
  }
}
