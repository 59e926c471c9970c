package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// What the queues and gates of one member share. Any thread.
///
/// If fair admission is turned off, all requests belong to one client, so that each queue is first come, first served.
public final class Fairness {
  private static final ClientId ALL = new ClientId("all", "");

  private final boolean isEnabled;
  private final Clock clock;
  private final Delays delays = new Delays();
  private final MemoryBudget budget;
  private final MemoryShares memory;
  private final BackgroundPace background;
  private final List<FairGate<?>> gates = new CopyOnWriteArrayList<>();
  private final List<WaitQueue<?>> queues = new CopyOnWriteArrayList<>();

  public Fairness(boolean isEnabled, Clock clock, MemoryBudget budget) {
    this.isEnabled = isEnabled;
    this.clock = clock;
    this.budget = budget;
    this.memory = new MemoryShares(budget);
    this.background = new BackgroundPace(clock);
  }

  public boolean isEnabled() {
    return isEnabled;
  }

  /// The client in whose name the requests of `client` wait.
  public ClientId queuedAs(ClientId client) {
    return isEnabled ? client : ALL;
  }

  void add(FairGate<?> gate) {
    gates.add(gate);
  }

  void add(WaitQueue<?> queue) {
    queues.add(queue);
  }

  public List<WaitQueue<?>> queues() {
    return Collections.unmodifiableList(queues);
  }

  /// For the simulator, which has one thread. The gates are read without synchronization.
  public List<FairGate.Load> loads() {
    return gates.stream().map(FairGate::load).toList();
  }

  public Clock clock() {
    return clock;
  }

  public Delays delays() {
    return delays;
  }

  public MemoryBudget budget() {
    return budget;
  }

  public MemoryShares memory() {
    return memory;
  }

  public BackgroundPace background() {
    return background;
  }
}
