package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.request.Ticket.Place;
import java.util.LinkedHashSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Limits how much work is in progress. The rest waits in a [FairOrder]. Owned like a [WaitQueue].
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
  private final MemoryBudget budget;
  private final Clock clock;
  private final Delays delays;
  private final FairOrder<T> order;
  private final WaitQueue<T> waiting;
  private final Holdings reserve = new Holdings();
  private long enteredSize;

  /// @param entered like `inReserve`, in the unit of the capacity
  /// @param waiting the number of requests
  public record Load(long capacity, long entered, long inReserve, int waiting) {}

  /// A gate whose queue only the memory budget bounds.
  public FairGate(Fairness fairness, Executor owner, LongSupplier capacity, long burstCost) {
    this(fairness, owner, capacity, Integer.MAX_VALUE, burstCost);
  }

  /// @param capacity at 0, requests enter one at a time
  /// @param burstCost see [FairOrder#FairOrder]
  public FairGate(Fairness fairness, Executor owner, LongSupplier capacity, int waitingMax, long burstCost) {
    this.order = new FairOrder<>(burstCost);
    this.waiting = new WaitQueue<>(fairness, owner, new LinkedHashSet<>(), order, this::abandoned);
    this.capacity = capacity;
    this.waitingMax = waitingMax;
    this.budget = fairness.budget();
    this.clock = fairness.clock();
    this.delays = fairness.delays();
    fairness.add(this);
  }

  Load load() {
    return new Load(capacity.getAsLong(), enteredSize, reserve.total(), waiting.size());
  }

  /// Lets a new request in, unless it has to wait.
  public boolean tryEnter(T ticket) {
    if (order.isEmpty() && hasRoom()) {
      enter(ticket);
    } else if (fitsReserve(ticket)) {
      ticket.place = Place.IN_RESERVE;
      reserve.add(ticket.client, ticket.size);
    }
    return ticket.isInside();
  }

  /// A request does not overtake those of its own connection, unless it is much cheaper.
  private boolean fitsReserve(T ticket) {
    if (ticket.cost > order.nextCost(ticket.client) / 2) {
      return false;
    }
    long size = Math.ceilDiv(capacity.getAsLong(), RESERVE_PARTS);
    long ofConnection = reserve.ofConnection(ticket.client);
    long connectionMax = Math.ceilDiv(size, RESERVE_PARTS_OF_CONNECTION);
    // A connection's first request may exceed its client's part, because other programs can have the same address.
    long clientMax =
        Math.max(Math.ceilDiv(size, RESERVE_PARTS_OF_CLIENT), ofConnection == 0 ? size - connectionMax : 0);
    return reserve.total() + ticket.size <= size
        && reserve.ofClient(ticket.client) + ticket.size <= clientMax
        && ofConnection + ticket.size <= connectionMax;
  }

  /// Adds a request to the queue, or refuses it if its client has its share of the queue while memory is short.
  public void await(T ticket) {
    if (budget.isUnderPressure() && !mayWait(ticket.client)) {
      refuseAsOverload(ticket);
      return;
    }
    ticket.waitingSinceNanos = clock.nanos();
    ticket.trace().waiting(ticket.resource, ticket.waitingSinceNanos);
    delays.waiting(ticket.resource);
    waiting.add(ticket);
  }

  /// A connection's first request may wait whatever its client's other connections hold, up to twice the limit.
  private boolean mayWait(ClientId client) {
    int free = waitingMax - waiting.size();
    int ofConnection = order.sizeOfConnection(client);
    return ofConnection == 0
        ? free > -waitingMax
        : Holdings.isWithinShare(order.sizeOfClient(client), ofConnection, free);
  }

  private boolean hasRoom() {
    return enteredSize < capacity.getAsLong() || enteredSize + reserve.total() == 0;
  }

  /// Lets waiting requests in, as long as there is room and the next one fits.
  public void admit(Predicate<T> fits, Consumer<T> entered) {
    if (waiting.size() == 0) {
      return;
    }
    waiting.drain(
        next -> hasRoom() && fits.test(next),
        next -> {
          endWait(next);
          enter(next);
          entered.accept(next);
        });
  }

  private void enter(T ticket) {
    ticket.place = Place.ENTERED;
    enteredSize += ticket.size;
  }

  private void endWait(T ticket) {
    long nanos = clock.nanos() - ticket.waitingSinceNanos;
    ticket.trace().delayed(ticket.resource, nanos);
    delays.waited(ticket.resource, nanos);
  }

  private void abandoned(T ticket) {
    endWait(ticket);
    delays.dropped(ticket.resource);
  }

  /// Takes a request out of the queue, or frees what it has taken. A second call does nothing.
  public void leave(T ticket) {
    if (ticket.place == Place.ENTERED) {
      enteredSize -= ticket.size;
      ticket.place = Place.OUTSIDE;
    } else if (ticket.place == Place.IN_RESERVE) {
      reserve.add(ticket.client, -ticket.size);
      ticket.place = Place.OUTSIDE;
    } else if (waiting.remove(ticket)) {
      endWait(ticket);
    }
    Invariant.check(enteredSize >= 0, "more has left a gate than has entered it");
  }

  /// Charges the rest, if a request has turned out to cost more than its estimate.
  public void charge(T ticket, long actualCost) {
    if (actualCost > ticket.cost) {
      order.charge(ticket.client, actualCost - ticket.cost);
    }
  }

  /// Refuses a request that has not entered, with `too many requests`.
  public void refuseAsOverload(T ticket) {
    leave(ticket);
    ticket.trace().overShare(ticket.resource);
    delays.refused(ticket.resource);
    budget.count(Protection.REFUSAL);
    ticket.refuse(MemoryBudget.refusal());
  }
}
