package dev.kvorum.spring;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.ClientListener.CompletedRequest;
import dev.kvorum.client.Lease;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Records the events of a client in Micrometer. It is a binder, so that the client does not depend on the registry.
final class ClientMetrics implements ClientListener, MeterBinder {
  private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();
  private final AtomicInteger connections = new AtomicInteger();
  private final Followers followers;

  ClientMetrics(Followers followers) {
    this.followers = followers;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("etcd.client.connections", connections::get).description("Open connections").register(registry);
    followers.all().forEach((label, reason) ->
        Gauge.builder("etcd.client.behind", () -> reason.get().isPresent() ? 1 : 0)
            .description("1 while a copy of keys does not follow etcd")
            .tag("follower", label)
            .register(registry));
    registries.add(registry);
  }

  @Override
  public void onRequest(CompletedRequest request) {
    for (MeterRegistry registry : registries) {
      Timer.builder("etcd.client.requests")
          .description("Requests, including their retries")
          .tags("method", request.method(), "outcome", tag(request.outcome()), "code", request.code().name())
          .register(registry)
          .record(request.duration());
    }
    count("etcd.client.retries", "Repeated attempts", request.attempts() - 1, "method", request.method());
  }

  @Override
  public void onConnected(String endpoint) {
    connections.incrementAndGet();
  }

  @Override
  public void onDisconnected(String endpoint, String reason) {
    connections.decrementAndGet();
  }

  @Override
  public void onConnectFailed(String endpoint, String reason) {
    count("etcd.client.connect.failures", "Failed attempts to connect", 1, "endpoint", endpoint);
  }

  @Override
  public void onLeaseChanged(long id, Lease.Hold hold) {
    count("etcd.client.lease.changes", "Leases that came into doubt, recovered or were lost", 1, "state", tag(hold));
  }

  @Override
  public void onEventsDropped(long count) {
    count("etcd.client.events.dropped", "Events that these metrics have missed", count);
  }

  private void count(String name, String description, long amount, String... tags) {
    for (MeterRegistry registry : registries) {
      Counter.builder(name).description(description).tags(tags).register(registry).increment(amount);
    }
  }

  private static String tag(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
