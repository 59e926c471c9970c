package dev.kvorum.node;

import dev.kvorum.member.Member;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;

/// What requests in flight hold of memory, as metrics. etcd has nothing like it; these names are ours.
public final class MemoryMetrics {
  private MemoryMetrics() {}

  static void addTo(MetricsRegistry registry, Member member) {
    addBudgetTo(registry, member.memory());
    registry
        .gauge("kvorum_large_reads_running", "Large ranges being answered in pieces.")
        .readFrom(member.kv()::largeReadsRunning);
    registry
        .gauge("kvorum_large_reads_waiting", "Large ranges waiting for their turn.")
        .readFrom(member.kv()::largeReadsWaiting);
  }

  /// The metrics that a gRPC proxy has, too.
  public static void addBudgetTo(MetricsRegistry registry, MemoryBudget memory) {
    registry
        .gauge("kvorum_memory_budget_limit_bytes", "Bytes of memory that requests in flight may take together.")
        .readFrom(memory::limitBytes);
    registry
        .gauge("kvorum_memory_budget_used_bytes", "Bytes of memory that requests in flight hold.")
        .readFrom(memory::usedBytes);
    registry
        .gauge("kvorum_memory_connection_bytes", "Bytes of memory that client connections and TLS handshakes take.")
        .readFrom(memory::connectionBytes);
    registry
        .counter("kvorum_memory_budget_refusals_total", "Requests refused because memory had no room for them.")
        .readFrom(memory::refusals);
    registry
        .counter("kvorum_memory_closed_connections_total", "Client connections closed because memory was short.")
        .readFrom(memory::closedConnections);
    MetricFamily<Counter> actions =
        registry.counters("kvorum_protection_actions_total", "How often each protection has acted.", "protection");
    for (Protection protection : Protection.values()) {
      actions.labels(protection.label()).readFrom(() -> memory.actions(protection));
    }
  }
}
