package dev.kvorum.member.write;

import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.ClientId;
import java.util.HashMap;
import java.util.Map;

/// Notices that the writes of a quiet client wait behind the flood of another. Owned by the raft loop.
///
/// A *flow* is a connection, a client, or the clients of all other members together. A flow is quiet beside a flood if
/// the flood has more than the smallest window unanswered, and [#FLOOD_FACTOR] times the recent peak of the flow. Flows
/// of similar size gain nothing from taking turns, however many there are.
///
/// The first write of a burst looks quiet when it arrives. So a write is judged at its end, and the first write of a
/// quiet client waits as it does in etcd. The signal then lasts for a request timeout.
///
/// Quiet clients of other members show in two ways. The applied entries show them beside a flood of any number of
/// connections, also at an etcd member. But a flood at a third member hides them there. So each member also tells the
/// others its [#quietCost], which they compare with their heaviest connection.
public final class Contention {
  public static final int FLOOD_FACTOR = 16;

  private final MemberConfig config;
  private final Flows<ClientId> connections = new Flows<>();
  private final Flows<String> clients = new Flows<>();
  private final Flow own = new Flow();
  private final Flow otherMembers = new Flow();
  private boolean wereOthersQuiet;
  private long ticks;
  private long raisedTicksLeft;
  private long quietTicksLeft;
  private volatile long quietCost;

  /// The unanswered writes of a flow, in units of [ProposalCost].
  private static final class Flow {
    long cost;
    long peak;

    void add(long amount) {
      cost += amount;
      peak = Math.max(peak, cost);
    }
  }

  private static final class Flows<K> {
    final Map<K, Flow> byKey = new HashMap<>();
    Flow heaviest = new Flow();

    Flow add(K key, long cost) {
      Flow flow = byKey.computeIfAbsent(key, absent -> new Flow());
      flow.add(cost);
      heaviest = flow.cost > heaviest.cost ? flow : heaviest;
      return flow;
    }

    void age() {
      byKey.values().removeIf(flow -> flow.peak == 0);
      byKey.values().forEach(flow -> flow.peak = Math.max(flow.cost, half(flow.peak)));
    }
  }

  /// An unanswered write, and the heaviest flows at its arrival.
  final class Write {
    private final long cost;
    private final Flow connection;
    private final Flow client;
    private final long heaviestConnectionCost;
    private final long heaviestClientCost;
    private final boolean mayBeQuiet;
    private final long appliedCostAtArrival;

    private Write(ClientId id, long cost, long appliedCost) {
      this.cost = cost;
      this.appliedCostAtArrival = appliedCost;
      this.connection = connections.add(id, cost);
      this.client = clients.add(id.name(), cost);
      this.heaviestConnectionCost = connections.heaviest.cost;
      this.heaviestClientCost = clients.heaviest.cost;
      this.mayBeQuiet = cost <= config.batches().windowCost() && !id.equals(ClientId.MEMBER);
      own.add(cost);
    }

    /// Call it exactly once.
    void end(long appliedCost) {
      connection.add(-cost);
      client.add(-cost);
      own.add(-cost);
      if (!mayBeQuiet) {
        return;
      }
      if (isQuiet(connection, heaviestConnectionCost) || isQuiet(client, heaviestClientCost)) {
        raise();
      }
      noteIfQuiet(connection, appliedCost - appliedCostAtArrival);
    }
  }

  Contention(MemberConfig config) {
    this.config = config;
  }

  boolean isRaised() {
    return raisedTicksLeft > 0;
  }

  /// The peak of the lightest connection that has waited behind a flood's worth of writes, or 0. Any thread.
  long quietCost() {
    return quietCost;
  }

  /// Counts a write until its [Write#end].
  Write begin(ClientId client, long cost, long appliedCost) {
    return new Write(client, cost, appliedCost);
  }

  /// A quiet client stops waiting when the windows close. They must stay closed, so any light write renews the cost.
  private void noteIfQuiet(Flow connection, long passedCost) {
    if (quietCost == 0 && isQuiet(connection, passedCost)) {
      quietCost = connection.peak;
    }
    if (connection.peak <= 2 * quietCost) {
      quietCost = Math.min(quietCost, connection.peak);
      quietTicksLeft = signalTicks();
    }
  }

  /// Another member has this [#quietCost].
  void toldOf(long othersQuietCost) {
    if (othersQuietCost > 0 && isFlood(connections.heaviest.cost, othersQuietCost)) {
      raise();
    }
  }

  /// A burst through all members can begin just before a tick, so the other members must look quiet twice in a row.
  ///
  /// @param othersCost of the writes of other members' clients that were applied since the last tick
  void tick(long othersCost) {
    raisedTicksLeft = Math.max(0, raisedTicksLeft - 1);
    if (quietTicksLeft > 0 && --quietTicksLeft == 0) {
      quietCost = 0;
    }
    if (othersCost > 0) {
      otherMembers.peak = Math.max(otherMembers.peak, othersCost);
      boolean areOthersQuiet = isQuiet(otherMembers, own.peak);
      if (areOthersQuiet && wereOthersQuiet) {
        raise();
      }
      wereOthersQuiet = areOthersQuiet;
    }
    own.peak = own.cost;
    if (++ticks % config.raft().electionTicks() == 0) {
      connections.age();
      clients.age();
      otherMembers.peak = half(otherMembers.peak);
    }
  }

  private static long half(long peak) {
    return peak <= ProposalCost.ENTRY ? 0 : peak / 2;
  }

  private boolean isQuiet(Flow flow, long floodCost) {
    return isFlood(floodCost, flow.peak);
  }

  private boolean isFlood(long cost, long besideCost) {
    return cost > Math.max(config.batches().windowCost(), FLOOD_FACTOR * besideCost);
  }

  private long signalTicks() {
    return config.requestTimeoutNanos() / config.raft().tickNanos();
  }

  private void raise() {
    if (config.requests().isFair()) {
      raisedTicksLeft = signalTicks();
    }
  }
}
