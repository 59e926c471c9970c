package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Invariant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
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

  /// @param order must tell all requests apart
  public WaitQueue(Fairness fairness, Executor owner, Comparator<T> order) {
    this(fairness, owner, new TreeSet<>(order), null, wait -> {});
  }

  public void add(T wait) {
    Invariant.check(wait.endListener == null, "a request waits in two queues");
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

  /// The request whose turn is next, or null.
  public @Nullable T peek() {
    return fairOrder != null ? fairOrder.peek() : waiting.isEmpty() ? null : waiting.getFirst();
  }

  /// Takes the next request out, if there is one and it is due.
  public @Nullable T poll(Predicate<T> isDue) {
    T next = peek();
    if (next == null || !isDue.test(next)) {
      return null;
    }
    if (fairOrder != null) {
      fairOrder.remove();
      next.item = null;
    }
    remove(next);
    return next;
  }

  /// Passes the requests to `action` in their turn, until one is not due.
  public void drain(Predicate<T> isDue, Consumer<T> action) {
    for (T next = poll(isDue); next != null; next = poll(isDue)) {
      action.accept(next);
    }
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
    if (!waiting.remove(wait)) {
      return false;
    }
    size = waiting.size();
    if (fairOrder != null && wait.item != null) {
      fairOrder.remove(wait.item);
    }
    wait.caller().lifetime().removeListener(Objects.requireNonNull(wait.endListener));
    wait.endListener = null;
    wait.item = null;
    return true;
  }

  /// Refuses all requests, and all later ones, because the member stops.
  public void close() {
    isClosed = true;
    drain(wait -> wait.refuse(EtcdException.of(EtcdError.STOPPED)));
  }

  /// A view, in the order of arrival unless the queue has a comparator.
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
