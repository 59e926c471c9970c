package dev.kvorum.recipes;

import dev.kvorum.client.Scheduler;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes values to the application's listeners. Each listener has its own bounded backlog, so a listener that blocks
/// or throws affects nothing else. Thread-safe.
final class Listeners<T> {
  private final Scheduler scheduler;
  private final RecipeLog log;
  private final int backlogMax;

  // guarded by this

  private final Set<Entry> entries = new LinkedHashSet<>();
  private @Nullable T current;
  private boolean isClosed;

  /// @param backlogMax beyond this, a listener misses the oldest values
  Listeners(Scheduler scheduler, RecipeLog log, int backlogMax) {
    this.scheduler = scheduler;
    this.log = log;
    this.backlogMax = backlogMax;
  }

  /// The listener first receives the current value, if there is one.
  synchronized ListenerRegistration add(Consumer<? super T> listener) {
    if (isClosed) {
      throw new IllegalStateException("the " + log.kind() + " is closed");
    }
    Entry entry = new Entry(Objects.requireNonNull(listener, "listener"));
    entries.add(entry);
    if (current != null) {
      entry.offer(current);
    }
    return () -> remove(entry);
  }

  synchronized void publish(T value) {
    current = value;
    entries.forEach(entry -> entry.offer(value));
  }

  /// Changes what a new listener receives first, and calls no listener.
  synchronized void setCurrent(@Nullable T value) {
    current = value;
  }

  synchronized void close() {
    isClosed = true;
    entries.clear();
  }

  private synchronized void remove(Entry entry) {
    entries.remove(entry);
  }

  private synchronized @Nullable T take(Entry entry) {
    return entries.contains(entry) ? entry.backlog.poll() : null;
  }

  private final class Entry {
    private final Consumer<? super T> listener;
    private final Queue<T> backlog = new ArrayDeque<>();
    private final SerialTask delivery = new SerialTask(scheduler::run, this::deliver);

    Entry(Consumer<? super T> listener) {
      this.listener = listener;
    }

    void offer(T value) {
      if (backlog.size() == backlogMax) {
        backlog.remove();
      }
      backlog.add(value);
      delivery.request();
    }

    private void deliver() {
      for (T value = take(this); value != null; value = take(this)) {
        try {
          listener.accept(value);
        } catch (Throwable e) {
          log.warn("a listener has failed", e);
        }
        Thread.interrupted(); // an interrupt must not reach the next call
      }
    }
  }
}
