package dev.kvorum.member.request;

/// A request at a [FairGate]. A subclass adds what is to be done when it enters.
public abstract class Ticket extends Wait {
  final ClientId client;
  final Resource resource;
  final long size;
  final long cost;
  Place place = Place.OUTSIDE;
  long waitingSinceNanos;

  enum Place {
    OUTSIDE,
    ENTERED,
    IN_RESERVE
  }

  /// @param size what it takes of the gate's capacity until it leaves
  /// @param cost what its client is charged in the [FairOrder]
  protected Ticket(Fairness fairness, Caller caller, Resource resource, long size, long cost) {
    super(caller);
    this.client = fairness.queuedAs(caller.client());
    this.resource = resource;
    this.size = size;
    this.cost = Math.max(1, cost);
  }

  public final boolean isInside() {
    return place != Place.OUTSIDE;
  }

  public final ClientId client() {
    return client;
  }

  public final long cost() {
    return cost;
  }

  public final RequestTrace trace() {
    return caller().trace();
  }

  public final long waitingSinceNanos() {
    return waitingSinceNanos;
  }
}
