package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.SlowRequest;
import dev.kvorum.api.inspectpb.TopResponse;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The activity of some time, on one member or on several, in limited memory. For one thread at a time.
final class ActivitySummary {
  static final int SLOWEST_MAX = 100;

  private static final Comparator<SlowRequest> BY_DURATION = Comparator.comparingLong(SlowRequest::getNanos);

  private final TrafficTable prefixes = new TrafficTable(Prefixes::parent);
  private final TrafficTable clients = new TrafficTable(name -> ByteString.EMPTY);
  private final TrafficTable methods = new TrafficTable(name -> ByteString.EMPTY);
  private final DelayTable delays = new DelayTable();
  private final PriorityQueue<SlowRequest> slowest = new PriorityQueue<>(BY_DURATION);

  /// By resource. These requests are kept apart, or those of one flood would displace all others.
  private final Map<String, SlowRequest> slowestDelayed = new TreeMap<>();

  void add(RequestSample sample, long memberId) {
    Counts counts = sample.counts();
    if (!sample.key().isEmpty()) {
      prefixes.add(Prefixes.of(sample.key()), "", counts);
    }
    clients.add(ByteString.copyFromUtf8(sample.host()), sample.user(), counts);
    methods.add(ByteString.copyFromUtf8(sample.shortMethod()), "", counts);
    sample.addDelayTo(delays);
    if (sample.nanos() > slowNanos()) {
      addSlow(sample.message(memberId));
    }
  }

  void addAll(ActivitySummary other) {
    prefixes.addAll(other.prefixes);
    clients.addAll(other.clients);
    methods.addAll(other.methods);
    delays.addAll(other.delays);
    other.slowest.forEach(this::addSlow);
    other.slowestDelayed.values().forEach(this::addSlow);
  }

  void addAll(TopResponse message) {
    prefixes.addAll(message.getPrefixesList());
    clients.addAll(message.getClientsList());
    methods.addAll(message.getMethodsList());
    delays.addAll(message.getDelaysList());
    message.getSlowestList().forEach(this::addSlow);
  }

  private void addSlow(SlowRequest request) {
    if (EndedRequest.isMostlyDelayed(request.getNanos(), request.getDelayNanos())) {
      slowestDelayed.merge(request.getResource(), request, BinaryOperator.maxBy(BY_DURATION));
      return;
    }
    slowest.add(request);
    if (slowest.size() > SLOWEST_MAX) {
      slowest.remove();
    }
  }

  DelayTable delays() {
    return delays;
  }

  /// A request that takes longer is among the slowest, unless it was mostly delayed.
  long slowNanos() {
    return slowest.size() < SLOWEST_MAX ? 0 : slowest.element().getNanos();
  }

  TopResponse.Builder message(ToLongFunction<Counts> measure, int limit) {
    Stream<SlowRequest> slow = Stream.concat(slowest.stream(), slowestDelayed.values().stream());
    return TopResponse.newBuilder()
        .setTotal(methods.total().message())
        .addAllPrefixes(prefixes.largest(measure, limit))
        .addAllClients(clients.largest(measure, limit))
        .addAllMethods(methods.largest(measure, limit))
        .addAllDelays(delays.largest(limit))
        .addAllSlowest(slow.sorted(BY_DURATION.reversed()).limit(limit).toList());
  }
}
