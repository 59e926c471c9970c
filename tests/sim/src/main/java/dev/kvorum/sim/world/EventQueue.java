package dev.kvorum.sim.world;

import dev.kvorum.env.Cancellable;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Events in the order of their times. It is a binary heap of its own, because the comparisons of a `PriorityQueue`
/// are interface calls, and were the largest single cost of a run.
final class EventQueue {
  private Event[] heap = new Event[16];
  private int size;

  /// A cancelled event stays in its queue, without its action.
  static final class Event implements Cancellable {
    final long atNanos;
    private final long order;
    @Nullable Runnable action;

    /// @param order decides between events of the same time
    Event(long atNanos, long order, Runnable action) {
      this.atNanos = atNanos;
      this.order = order;
      this.action = action;
    }

    @Override
    public void cancel() {
      action = null;
    }

    private boolean isBefore(Event other) {
      return atNanos < other.atNanos || (atNanos == other.atNanos && order < other.order);
    }
  }

  int size() {
    return size;
  }

  /// The time of the first event, or [Long#MAX_VALUE].
  long nextNanos() {
    return size == 0 ? Long.MAX_VALUE : heap[0].atNanos;
  }

  /// Whether this queue has an event that comes before all events of `other`.
  boolean isBefore(EventQueue other) {
    return size > 0 && (other.size == 0 || heap[0].isBefore(other.heap[0]));
  }

  void add(Event event) {
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size);
    }
    int at = size++;
    for (int parent = (at - 1) >> 1; at > 0 && event.isBefore(heap[parent]); parent = (at - 1) >> 1) {
      heap[at] = heap[parent];
      at = parent;
    }
    heap[at] = event;
  }

  /// Takes the first event, which must exist.
  Event remove() {
    Event first = heap[0];
    Event last = heap[--size];
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
        child++;
      }
      if (!heap[child].isBefore(last)) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = last;
    return first;
  }
}
