package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.BackgroundRecipe;
import dev.kvorum.recipes.InvalidValueException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A recipe that follows the keys of a prefix. Its listener is sometimes slow, and sometimes throws.
///
/// - `past-state`: each value stands for a state that the store had. No value is older than the one before it, or than
///   the store when the view was opened.
/// - `listener`: the calls of a listener do not overlap.
/// - `progress`: the view and its listener reach the last state, although nothing is written after the faults.
///
/// @param <T> the value of the view
abstract class ViewWorkload<T> extends Workload {
  /// An open recipe, and how to read it.
  record View<T>(BackgroundRecipe recipe, Supplier<T> value) {}

  private record Series<T>(String reader, long revisionMin, Queue<T> values, AtomicReference<@Nullable T> last) {
    void add(T value) {
      if (!value.equals(last.getAndSet(value))) {
        values.add(value);
      }
    }
  }

  final String prefix;
  private final Queue<Series<T>> allSeries = new ConcurrentLinkedQueue<>();
  private final int writeMillisMax;

  ViewWorkload(String name, RunContext run) {
    super(name, run);
    this.prefix = name + "/";
    this.writeMillisMax = 1_000 << random.nextInt(3);
  }

  abstract Operation<?> randomWrite();

  abstract View<T> open(Etcd etcd, Consumer<T> listener);

  /// The value for a state of the store. Empty if the view must keep an earlier value.
  abstract Optional<T> expected(Map<String, KeyValue> state);

  /// Whether the view must report an invalid value in that state.
  abstract boolean isInvalid(Map<String, KeyValue> state);

  @Override
  public void start(ClientProcess process) {
    repeat(process, "writer", writeMillisMax, this::write);
    repeat(process, "reader", 500, this::follow);
  }

  private void write(Worker worker) {
    if (hasFaults()) {
      do {
        worker.attempt(() -> worker.etcd().keys().run(randomWrite()));
      } while (oneIn(3));
    }
    worker.succeeded();
  }

  private void follow(Worker worker) {
    Series<T> read = newSeries(worker.toString());
    Series<T> heard = newSeries("the listener of " + worker);
    Optional<View<T>> opened;
    try {
      opened = worker.attempt(() -> open(worker.etcd(), listener(worker, heard)));
    } catch (InvalidValueException e) {
      worker.expect(expected(history.state(prefix)).isEmpty(), () -> "cannot open a valid state: " + e);
      return;
    }
    opened.ifPresent(view -> follow(worker, view, read, heard));
  }

  private void follow(Worker worker, View<T> view, Series<T> read, Series<T> heard) {
    worker.log("has opened the view");
    try (BackgroundRecipe recipe = view.recipe) {
      do {
        T value = view.value.get();
        read.add(value);
        Map<String, KeyValue> state = history.state(prefix);
        Exception failure = recipe.failure().orElse(null);
        worker.expect(
            value.equals(expected(state).orElse(value))
                && value.equals(heard.last.get())
                && (isInvalid(state) ? failure instanceof InvalidValueException : failure == null),
            () -> "has %s, failure %s, listener %s, store %s".formatted(value, failure, heard.last, state));
      } while (worker.staysOpen());
      worker.awaitReportOfClosedClient(recipe);
    }
  }

  private Series<T> newSeries(String reader) {
    Series<T> series = new Series<>(reader, history.revision(), new ConcurrentLinkedQueue<>(), new AtomicReference<>());
    allSeries.add(series);
    return series;
  }

  private Consumer<T> listener(Worker worker, Series<T> heard) {
    AtomicInteger calls = new AtomicInteger();
    return value -> {
      check(calls.incrementAndGet() == 1, "listener", () -> heard.reader + " is called while it runs");
      heard.add(value);
      worker.idle(oneIn(8) ? 2_000 : 1);
      calls.decrementAndGet();
      if (oneIn(8)) {
        throw new IllegalStateException("a listener that throws");
      }
    };
  }

  @Override
  public void judge() {
    NavigableMap<Long, Optional<T>> states = new TreeMap<>();
    history.states(prefix).forEach((revision, state) -> states.put(revision, expected(state)));
    for (Series<T> series : allSeries) {
      List<Optional<T>> rest = List.copyOf(StoreHistory.between(states, series.revisionMin, Long.MAX_VALUE));
      for (T value : series.values) {
        int index = rest.indexOf(Optional.of(value));
        String why = states.containsValue(Optional.of(value)) ? " is too old" : " was never in the store";
        check(index >= 0, "past-state", () -> "the value " + value + " of " + series.reader + why);
        rest = rest.subList(Math.max(0, index), rest.size());
        count("checked");
      }
    }
  }
}
