package dev.kvorum.inspect.activity;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.ClientDelay;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.common.InspectionQueue;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/// Records the requests of one member, in intervals of ten seconds. Thread-safe, without locks and timers.
///
/// A request's thread only queues a sample, and a worker counts the samples in batches. After the first requests of
/// an interval, a random one in [#SAMPLE_WEIGHT] stands for the others. Large and slow requests are always recorded,
/// and so are the first refusals. A request that is slow because fair admission has delayed it is only sampled.
public final class ActivityRecorder {
  static final int SECONDS_MAX = 300;
  static final int EXACT_REQUESTS = 2_000;

  private static final long INTERVAL_MILLIS = 10_000;
  private static final int SAMPLE_WEIGHT = 32;
  private static final int LARGE_BYTES = 32 << 10;

  /// A larger batch can use up what a small CPU quota leaves of its period.
  private static final int BATCH_SAMPLES = 64;

  private static final int QUEUED_SAMPLES_MAX = 8_192;

  private final Clock clock;
  private final long memberId;
  private final LongSupplier pendingAppendNanos;
  private final InspectionQueue worker;
  private final long startNanos;
  private final long startMillis;
  private final AtomicReference<Interval> current = new AtomicReference<>(new Interval(Long.MIN_VALUE));
  private final Queue<Queued> samples = new ConcurrentLinkedQueue<>();
  private final AtomicLong offered = new AtomicLong();
  private final AtomicInteger queued = new AtomicInteger();

  /// By the start of the interval. Only for tasks of the worker.
  private final TreeMap<Long, ActivitySummary> summaries = new TreeMap<>();

  /// A copy of the delays in [#summaries], for other threads.
  private final NavigableMap<Long, List<ClientDelay>> countedDelays = new ConcurrentSkipListMap<>();

  /// What decides which requests of an interval are recorded.
  private static final class Interval {
    final long fromMillis;
    final AtomicLong requests = new AtomicLong();
    final AtomicLong refusals = new AtomicLong();
    volatile long slowNanos;

    Interval(long fromMillis) {
      this.fromMillis = fromMillis;
    }
  }

  private record Queued(Interval interval, RequestSample sample) {}

  /// @param pendingAppendNanos the age of the WAL's oldest unfinished append
  public ActivityRecorder(Clock clock, Executor workers, long memberId, LongSupplier pendingAppendNanos) {
    this.clock = clock;
    this.memberId = memberId;
    this.pendingAppendNanos = pendingAppendNanos;
    this.worker = new InspectionQueue(workers);
    this.startNanos = clock.nanos();
    this.startMillis = clock.wallMillis();
  }

  public void record(EndedRequest request) {
    Interval interval = intervalAt(request.endNanos());
    long number = interval.requests.incrementAndGet();
    if (number <= EXACT_REQUESTS
        || (request.nanos() > interval.slowNanos && !request.isMostlyDelayed())
        || request.receivedBytes() + request.sentBytes() >= LARGE_BYTES
        || (request.caller().trace().isOverShare() && interval.refusals.incrementAndGet() <= EXACT_REQUESTS)) {
      enqueue(interval, request, 1);
    } else if (scramble(scramble(interval.fromMillis) + number) % SAMPLE_WEIGHT == 0) {
      enqueue(interval, request, SAMPLE_WEIGHT);
    }
  }

  public RequestTrace.Times timesOf(EndedRequest request) {
    return request.caller().trace().end(request.endNanos(), pendingAppendNanos.getAsLong());
  }

  /// Taking every nth request would miss some clients altogether when clients take turns.
  private static long scramble(long number) {
    long mixed = number * 0x9e3779b97f4a7c15L;
    return (mixed ^ mixed >>> 32) * 0xd6e8feb86659fd93L >>> 32;
  }

  /// Near the wall clock, so that all members have the same intervals, but it never jumps.
  private long millisAt(long nanos) {
    return startMillis + (nanos - startNanos) / 1_000_000;
  }

  private static long intervalStart(long millis) {
    return millis - Math.floorMod(millis, INTERVAL_MILLIS);
  }

  private Interval intervalAt(long nanos) {
    long from = intervalStart(millisAt(nanos));
    Interval interval = Objects.requireNonNull(current.get());
    return interval.fromMillis >= from
        ? interval
        : current.updateAndGet(old -> old.fromMillis >= from ? old : new Interval(from));
  }

  private void enqueue(Interval interval, EndedRequest request, int weight) {
    if (queued.get() < QUEUED_SAMPLES_MAX) {
      Caller caller = request.caller();
      RequestSample sample =
          new RequestSample(
              request.method(), request.key(), caller.remote(), caller.trace().user(), request.isWrite(),
              request.receivedBytes(), request.sentBytes(), request.error(),
              clock.wallMillis() - request.nanos() / 1_000_000, request.isTimed() ? timesOf(request) : null,
              request.delay(), weight);
      samples.add(new Queued(interval, sample));
      queued.incrementAndGet();
    }
    if (offered.incrementAndGet() % BATCH_SAMPLES == 0) {
      worker.submit(this::countSamples, () -> {});
    }
  }

  private void countSamples() {
    Map<Long, DelayTable> changed = new TreeMap<>();
    for (int left = queued.getAndSet(0); left > 0; left--) {
      Queued next = samples.remove();
      ActivitySummary summary = summaries.computeIfAbsent(next.interval().fromMillis, from -> new ActivitySummary());
      summary.add(next.sample(), memberId);
      next.interval().slowNanos = summary.slowNanos();
      if (next.sample().delay() != null) {
        changed.put(next.interval().fromMillis, summary.delays());
      }
    }
    changed.forEach((from, delays) -> countedDelays.put(from, delays.largest(BoundedTable.ROWS_MAX)));
    long oldest = intervalStart(millisAt(clock.nanos()) - SECONDS_MAX * 1_000L);
    summaries.headMap(oldest).clear();
    countedDelays.headMap(oldest).clear();
  }

  /// Answers with all rows of the intervals that reach into the last `seconds`.
  void summarize(int seconds, Reply<TopResponse> reply) {
    worker.submit(
        () -> reply.complete(summary(seconds)), () -> reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS)));
  }

  /// The clients with the longest delays in the last `seconds`. It does not wait for a worker, which may wait for the
  /// disk, so it can miss the samples that are just being counted.
  public List<ClientDelay> delays(int seconds, int limit) {
    DelayTable all = new DelayTable();
    long from = intervalStart(millisAt(clock.nanos()) - seconds * 1_000L);
    countedDelays.tailMap(from).values().forEach(all::addAll);
    samples.stream()
        .limit(QUEUED_SAMPLES_MAX)
        .filter(each -> each.interval().fromMillis >= from)
        .forEach(each -> each.sample().addDelayTo(all));
    return all.largest(limit);
  }

  private TopResponse summary(int seconds) {
    countSamples();
    long now = millisAt(clock.nanos());
    long from = intervalStart(now - seconds * 1_000L);
    ActivitySummary all = new ActivitySummary();
    summaries.tailMap(from).values().forEach(all::addAll);
    return all.message(Counts::requests, TrafficTable.ROWS_MAX)
        .setWindowMillis(now - Math.max(from, startMillis))
        .build();
  }
}
