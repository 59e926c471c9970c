package dev.kvorum.member.fair;

import dev.kvorum.env.Clock;
import dev.kvorum.member.call.ClientId;
import dev.kvorum.member.call.MemoryBudget;

/// What the gates of one member share. Any thread.
///
/// If fair admission is turned off, all requests belong to one client, so that each queue is first come, first served.
public final class Fairness {
  private static final ClientId ALL = new ClientId("all", "");

  private final boolean isEnabled;
  private final Clock clock;
  private final Delays delays = new Delays();
  private final MemoryShares memory;

  public Fairness(boolean isEnabled, Clock clock, MemoryBudget budget) {
    this.isEnabled = isEnabled;
    this.clock = clock;
    this.memory = new MemoryShares(isEnabled, budget, delays);
  }

  public boolean isEnabled() {
    return isEnabled;
  }

  /// The client in whose name the requests of `client` wait.
  public ClientId queuedAs(ClientId client) {
    return isEnabled ? client : ALL;
  }

  public Clock clock() {
    return clock;
  }

  public Delays delays() {
    return delays;
  }

  public MemoryShares memory() {
    return memory;
  }
}
