package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.KeyValue;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.UnknownOutcomeException;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// `Counter`. Half of the calls add 1, so that writes of different callers look alike. The others add a unique amount.
///
/// - `once`: each successful call has its own change in the history, with the returned value. Each other change belongs
///   to its own call with an unknown outcome.
/// - `current`: `get` returns no value that was replaced before the call.
final class CounterWorkload extends Workload {
  private record Addition(long amount, long result) {}

  private record Read(long revisionMin, long value) {}

  private final Queue<Addition> successes = new ConcurrentLinkedQueue<>();
  /// The amounts of the calls that have not returned, or whose outcome is unknown.
  private final Queue<Long> undecided = new ConcurrentLinkedQueue<>();
  private final Queue<Read> reads = new ConcurrentLinkedQueue<>();

  CounterWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  public void start(ClientProcess process) {
    Counter counter = new Counter(process.etcd(), name);
    repeat(process, "adder", 1, worker -> add(worker, counter));
  }

  private void add(Worker worker, Counter counter) throws InterruptedException {
    worker.awaitFullSecond();
    long amount = oneIn(2) ? 1 : 1 + nextNumber();
    undecided.add(amount);
    try {
      Optional<Long> result = oneIn(3) ? compareAndAdd(counter, amount) : Optional.of(counter.addAndGet(amount));
      worker.log("adds " + amount + ": " + result);
      result.ifPresent(value -> successes.add(new Addition(amount, value)));
      undecided.remove(amount);
      worker.succeeded();
    } catch (NotDoneException e) {
      worker.log("has not added " + amount);
      undecided.remove(amount);
    } catch (UnknownOutcomeException e) {
      worker.log("may have added " + amount);
      count("unknown outcomes");
    }
  }

  private Optional<Long> compareAndAdd(Counter counter, long amount) {
    Read read = new Read(history.revision(), counter.get());
    reads.add(read);
    return counter.compareAndSet(read.value, read.value + amount) ? Optional.of(read.value + amount) : Optional.empty();
  }

  @Override
  public void judge() {
    NavigableMap<Long, Long> values = new TreeMap<>(Map.of(0L, 0L));
    List<Addition> unmatched = new ArrayList<>(successes);
    for (KeyValue put : history.puts(name)) {
      long value = Long.parseLong(put.text());
      Addition change = new Addition(value - values.lastEntry().getValue(), value);
      check(unmatched.remove(change) || undecided.remove(change.amount), "once", () -> "no call explains " + change);
      values.put(put.modRevision(), value);
      count("checked");
    }
    check(unmatched.isEmpty(), "once", () -> "the history lacks " + unmatched);
    for (Read read : reads) {
      boolean isCurrent = StoreHistory.between(values, read.revisionMin, Long.MAX_VALUE).contains(read.value);
      check(isCurrent, "current", () -> read + " is stale");
    }
  }
}
