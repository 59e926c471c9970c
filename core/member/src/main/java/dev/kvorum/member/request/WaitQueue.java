package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Invariant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedCollection;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The queue in which requests wait. A request whose [Lifetime] ends is taken out at once, and refused. Everything in
/// the queue is charged, so the memory budget bounds it. Owned by one loop, or by one [SerialTasks].
public final class WaitQueue<T extends Wait> {
  private final Executor owner;
  private final SequencedSet<T> waiting;
  private final @Nullable FairOrder<T> fairOrder;
  private final Consumer<T> whenAbandoned;
  private volatile int size;
  private long arrivals;
  private boolean isClosed;

  /// @param whenAbandoned runs before such a request is refused
  WaitQueue(
      Fairness fairness, Executor owner, SequencedSet<T> waiting, @Nullable FairOrder<T> fairOrder,
      Consumer<T> whenAbandoned) {
    this.owner = owner;
    this.waiting = waiting;
    this.fairOrder = fairOrder;
    this.whenAbandoned = whenAbandoned;
    fairness.add(this);
  }

  /// A queue in the order of arrival.
  public WaitQueue(Fairness fairness, Executor owner) {
    this(fairness, owner, new LinkedHashSet<>(), null, wait -> {});
  }

  /// A queue in the order of the ranks, for ranks that do not arrive in order.
  public static <T extends Wait> WaitQueue<T> sorted(Fairness fairness, Executor owner) {
    Comparator<Wait> order = Comparator.comparingLong(Wait::rank).thenComparingLong(wait -> wait.arrival);
    return new WaitQueue<>(fairness, owner, new TreeSet<>(order), null, wait -> {});
  }

  public void add(T wait) {
    add(wait, 0);
  }

  /// @param rank what the request waits for, such as an index, a round or a time
  public void add(T wait, long rank) {
    Invariant.check(wait.endListener == null, "a request waits in two queues");
    wait.rank = rank;
    wait.arrival = arrivals++;
    if (isClosed) {
      wait.refuse(EtcdException.of(EtcdError.STOPPED));
      return;
    }
    waiting.add(wait);
    size = waiting.size();
    if (fairOrder != null && wait instanceof Ticket ticket) {
      wait.item = fairOrder.add(ticket.client, wait, ticket.cost);
    }
    Runnable listener = () -> owner.execute(() -> abandon(wait));
    wait.endListener = listener;
    wait.caller().lifetime().whenEnded(listener);
  }

  private void abandon(T wait) {
    if (remove(wait)) {
      whenAbandoned.accept(wait);
      wait.refuse(EtcdException.of(EtcdError.CONTEXT_CANCELED));
    }
  }

  private @Nullable T peek() {
    return fairOrder != null ? fairOrder.peek() : waiting.isEmpty() ? null : waiting.getFirst();
  }

  /// Takes the requests out in their turn and passes them to `action`, until one is not due.
  public void drain(Predicate<T> isDue, Consumer<T> action) {
    for (T next = peek(); next != null && isDue.test(next); next = peek()) {
      if (fairOrder != null) {
        fairOrder.remove();
        next.item = null;
      }
      remove(next);
      action.accept(next);
    }
  }

  /// Refuses the requests whose rank is a deadline that has passed.
  public void timeOut(long nowNanos) {
    drain(wait -> nowNanos - wait.rank >= 0, late -> late.refuse(EtcdException.of(EtcdError.TIMEOUT)));
  }

  /// Takes all requests out. Those that `action` adds stay in the queue.
  public void drain(Consumer<T> action) {
    if (size > 0) {
      List<T> all = List.copyOf(waiting);
      all.forEach(this::remove);
      all.forEach(action);
    }
  }

  /// @return false if the request is not in this queue
  public boolean remove(T wait) {
    if (wait.endListener == null || !waiting.remove(wait)) {
      return false;
    }
    size = waiting.size();
    if (fairOrder != null && wait.item != null) {
      fairOrder.remove(wait.item);
    }
    wait.caller().lifetime().removeListener(wait.endListener);
    wait.endListener = null;
    wait.item = null;
    return true;
  }

  /// Refuses all requests, and all later ones, because the member stops.
  public void close() {
    isClosed = true;
    drain(wait -> wait.refuse(EtcdException.of(EtcdError.STOPPED)));
  }

  /// A view, in the order of arrival unless the queue is sorted.
  public SequencedCollection<T> waiting() {
    return Collections.unmodifiableSequencedSet(waiting);
  }

  public Executor owner() {
    return owner;
  }

  /// Any thread.
  public int size() {
    return size;
  }
}
