package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import dev.kvorum.member.request.Ticket.Place;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Limits how much work is in progress. The rest waits in a [FairOrder]. Not thread-safe.
///
/// Requests enter while the capacity is not used up, so the last one may exceed it. Beyond the capacity there is a
/// *reserve* of another quarter, of which each connection may use a little. With it, a quiet connection does not even
/// wait for a busy one to finish a request.
public final class FairGate<T extends Ticket> {
  private static final int RESERVE_PARTS = 4;
  private static final int RESERVE_PARTS_OF_CLIENT = 2;
  private static final int RESERVE_PARTS_OF_CONNECTION = 4;

  private final LongSupplier capacity;
  private final int waitingMax;
  private final Clock clock;
  private final Delays delays;
  private final FairOrder<T> waiting;
  private final Holdings reserve = new Holdings();
  private long enteredSize;

  /// @param entered like `inReserve`, in the unit of the capacity
  /// @param waiting the number of requests
  public record Load(long capacity, long entered, long inReserve, int waiting) {}

  /// @param capacity at 0, requests enter one at a time
  /// @param burstCost see [FairOrder#FairOrder]
  public FairGate(Fairness fairness, LongSupplier capacity, int waitingMax, long burstCost) {
    this.waiting = new FairOrder<>(burstCost);
    this.capacity = capacity;
    this.waitingMax = waitingMax;
    this.clock = fairness.clock();
    this.delays = fairness.delays();
    fairness.add(this);
  }

  Load load() {
    return new Load(capacity.getAsLong(), enteredSize, reserve.total(), waiting.size());
  }

  /// Lets a new request in, unless it has to wait.
  public boolean tryEnter(T ticket) {
    if (waiting.isEmpty() && hasRoom()) {
      enter(ticket);
    } else if (fitsReserve(ticket)) {
      ticket.place = Place.IN_RESERVE;
      reserve.add(ticket.client, ticket.size);
    }
    return ticket.isInside();
  }

  /// A request does not overtake those of its own connection, unless it is much cheaper.
  private boolean fitsReserve(T ticket) {
    if (ticket.cost > waiting.nextCost(ticket.client) / 2) {
      return false;
    }
    long size = Math.ceilDiv(capacity.getAsLong(), RESERVE_PARTS);
    return reserve.total() + ticket.size <= size
        && reserve.ofClient(ticket.client) + ticket.size <= Math.ceilDiv(size, RESERVE_PARTS_OF_CLIENT)
        && reserve.ofConnection(ticket.client) + ticket.size <= Math.ceilDiv(size, RESERVE_PARTS_OF_CONNECTION);
  }

  /// @return false if the request is to be refused, because its client has its share of the queue
  public boolean tryWait(T ticket) {
    ClientId client = ticket.client;
    if (!mayWait(client)) {
      countRefusal(ticket);
      return false;
    }
    ticket.waitingSinceNanos = clock.nanos();
    waiting.add(client, ticket, ticket.cost);
    ticket.trace.waiting(ticket.resource, ticket.waitingSinceNanos);
    delays.waiting(ticket.resource);
    return true;
  }

  /// A connection's first request may wait whatever its client's other connections hold, up to twice the limit.
  private boolean mayWait(ClientId client) {
    int free = waitingMax - waiting.size();
    int ofConnection = waiting.sizeOfConnection(client);
    return ofConnection == 0
        ? free > -waitingMax
        : Holdings.isWithinShare(waiting.sizeOfClient(client), ofConnection, free);
  }

  public boolean hasRoom() {
    return enteredSize < capacity.getAsLong() || enteredSize + reserve.total() == 0;
  }

  /// The waiting request whose turn is next, or null.
  public @Nullable T next() {
    return waiting.peek();
  }

  /// Lets [#next] in.
  public void enterNext() {
    T ticket = waiting.remove();
    endWait(ticket);
    enter(ticket);
  }

  private void enter(T ticket) {
    ticket.place = Place.ENTERED;
    enteredSize += ticket.size;
  }

  private void endWait(T ticket) {
    long nanos = clock.nanos() - ticket.waitingSinceNanos;
    ticket.trace.delayed(ticket.resource, nanos);
    delays.waited(ticket.resource, nanos);
  }

  /// Frees what a request has taken. Does nothing unless it is inside.
  public void leave(T ticket) {
    if (ticket.place == Place.ENTERED) {
      enteredSize -= ticket.size;
      ticket.place = Place.OUTSIDE;
    } else if (ticket.place == Place.IN_RESERVE) {
      reserve.add(ticket.client, -ticket.size);
      ticket.place = Place.OUTSIDE;
    }
  }

  /// Charges the rest, if a request has turned out to cost more than its estimate.
  public void charge(T ticket, long actualCost) {
    if (actualCost > ticket.cost) {
      waiting.charge(ticket.client, actualCost - ticket.cost);
    }
  }

  /// Takes requests out of the queue. The caller ends them.
  public List<T> removeWaiting(Predicate<T> isUnwanted) {
    List<T> removed = waiting.removeIf(isUnwanted);
    removed.forEach(this::endWait);
    return removed;
  }

  /// Records that a request is refused with `too many requests`.
  public void countRefusal(T ticket) {
    ticket.trace.overShare(ticket.resource);
    delays.refused(ticket.resource);
  }

  /// Records that a request was not run, because its client had gone before its turn.
  public void countDrop(T ticket) {
    delays.dropped(ticket.resource);
  }

  public int waitingCount() {
    return waiting.size();
  }
}
