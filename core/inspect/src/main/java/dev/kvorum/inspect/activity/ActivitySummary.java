package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.SlowRequest;
import dev.kvorum.api.inspectpb.TopResponse;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;

/// The activity of some time, on one member or on several, in limited memory. For one thread at a time.
final class ActivitySummary {
  static final int SLOWEST_MAX = 100;

  private static final Comparator<SlowRequest> BY_DURATION = Comparator.comparingLong(SlowRequest::getNanos);

  private final TrafficTable prefixes = new TrafficTable(Prefixes::parent);
  private final TrafficTable clients = new TrafficTable(name -> ByteString.EMPTY);
  private final TrafficTable methods = new TrafficTable(name -> ByteString.EMPTY);
  private final PriorityQueue<SlowRequest> slowest = new PriorityQueue<>(BY_DURATION);

  void add(RequestSample sample, long memberId) {
    Counts counts = sample.counts();
    if (!sample.key().isEmpty()) {
      prefixes.add(Prefixes.of(sample.key()), "", counts);
    }
    clients.add(ByteString.copyFromUtf8(sample.host()), sample.user(), counts);
    methods.add(ByteString.copyFromUtf8(sample.shortMethod()), "", counts);
    if (sample.nanos() > slowNanos()) {
      addSlow(sample.message(memberId));
    }
  }

  void addAll(ActivitySummary other) {
    prefixes.addAll(other.prefixes);
    clients.addAll(other.clients);
    methods.addAll(other.methods);
    other.slowest.forEach(this::addSlow);
  }

  void addAll(TopResponse message) {
    prefixes.addAll(message.getPrefixesList());
    clients.addAll(message.getClientsList());
    methods.addAll(message.getMethodsList());
    message.getSlowestList().forEach(this::addSlow);
  }

  private void addSlow(SlowRequest request) {
    slowest.add(request);
    if (slowest.size() > SLOWEST_MAX) {
      slowest.remove();
    }
  }

  /// A request that takes longer is among the slowest.
  long slowNanos() {
    return slowest.size() < SLOWEST_MAX ? 0 : slowest.element().getNanos();
  }

  TopResponse.Builder message(ToLongFunction<Counts> measure, int limit) {
    return TopResponse.newBuilder()
        .setTotal(methods.total().message())
        .addAllPrefixes(prefixes.largest(measure, limit))
        .addAllClients(clients.largest(measure, limit))
        .addAllMethods(methods.largest(measure, limit))
        .addAllSlowest(slowest.stream().sorted(BY_DURATION.reversed()).limit(limit).toList());
  }
}
