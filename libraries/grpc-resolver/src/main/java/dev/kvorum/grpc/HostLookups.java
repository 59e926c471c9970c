package dev.kvorum.grpc;

import dev.kvorum.client.Scheduler;
import io.grpc.NameResolver;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// The IP addresses of a changing set of host names. Lookups run in parallel, so that a slow name does not delay
/// the others. Owned by the channel's synchronization context.
final class HostLookups {
  /// How long the JVM caches a failed lookup by default.
  static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  static final int MAX_PARALLEL = 16;

  /// A blocking lookup, as [InetAddress#getAllByName].
  interface Dns {
    InetAddress[] lookUp(String host) throws UnknownHostException;
  }

  private final Dns dns;
  private final Executor context;
  private final Executor offload;
  private final Scheduler scheduler;
  private final Runnable onChange;
  private final Map<String, List<InetAddress>> results = new HashMap<>();
  private final Set<String> queued = new LinkedHashSet<>();
  private final Set<String> running = new HashSet<>();
  private Set<String> hosts = Set.of();
  private boolean isRetryScheduled;

  HostLookups(Dns dns, NameResolver.Args args, Scheduler scheduler, Runnable onChange) {
    Executor given = args.getOffloadExecutor();
    this.dns = dns;
    this.context = args.getSynchronizationContext();
    this.offload = given != null ? given : scheduler::run;
    this.scheduler = scheduler;
    this.onChange = onChange;
  }

  /// Looks up the new names, and forgets the names that are not in `hosts`.
  void setHosts(Set<String> hosts) {
    this.hosts = hosts;
    results.keySet().retainAll(hosts);
    queued.retainAll(hosts);
    hosts.stream().filter(host -> !results.containsKey(host)).forEach(this::enqueue);
  }

  /// Looks up all names again. The JVM's cache limits the load on DNS.
  void refresh() {
    hosts.forEach(this::enqueue);
  }

  /// The result of the last successful lookup. Null until the first lookup ends, and empty if all lookups have failed.
  @Nullable List<InetAddress> addressesOf(String host) {
    return results.get(host);
  }

  private void enqueue(String host) {
    if (!running.contains(host)) {
      queued.add(host);
      startQueued();
    }
  }

  private void startQueued() {
    while (running.size() < MAX_PARALLEL && !queued.isEmpty()) {
      String host = queued.iterator().next();
      queued.remove(host);
      running.add(host);
      try {
        offload.execute(() -> report(host, lookUp(host)));
      } catch (RejectedExecutionException overloaded) {
        report(host, List.of());
      }
    }
  }

  private List<InetAddress> lookUp(String host) {
    try {
      return List.of(dns.lookUp(host));
    } catch (UnknownHostException | RuntimeException e) {
      EtcdNameResolver.LOG.log(Level.DEBUG, "cannot resolve " + host, e);
      return List.of();
    }
  }

  private void report(String host, List<InetAddress> addresses) {
    context.execute(() -> finish(host, addresses));
  }

  private void finish(String host, List<InetAddress> addresses) {
    running.remove(host);
    startQueued();
    if (!hosts.contains(host)) {
      return;
    }
    if (addresses.isEmpty() && !isRetryScheduled) {
      // A channel that has other working instances never asks for a refresh.
      isRetryScheduled = true;
      scheduler.after(RETRY_DELAY.toNanos(), () -> context.execute(this::retry));
    }
    List<InetAddress> previous = results.get(host);
    // DNS servers rotate their answers, so another order is not a change.
    if (previous == null || (!addresses.isEmpty() && !Set.copyOf(addresses).equals(Set.copyOf(previous)))) {
      results.put(host, addresses);
      onChange.run();
    }
  }

  private void retry() {
    isRetryScheduled = false;
    refresh();
  }
}
