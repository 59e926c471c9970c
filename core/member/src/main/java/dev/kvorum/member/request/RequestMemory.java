package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import java.util.function.Consumer;

/// Lets complete requests wait for room in the [MemoryBudget]. Any thread; never blocks.
///
/// A request may wait for as long as those before it are being served. But if one of those has taken the whole request
/// timeout, as without a quorum, all that have waited as long time out together, and not one batch after the other.
public final class RequestMemory {
  /// With the responses' part, that stays within the overdraft.
  private static final int ASSURED_PARTS = 8;
  /// The last quarter is for responses and quiet clients.
  private static final int CEILING_QUARTERS = 3;

  private final Fairness fairness;
  private final Clock clock;
  private final long timeoutNanos;
  private final MemoryGate gate;
  /// When a request has last taken the whole timeout.
  private volatile long timedOutNanos;

  /// @param timeoutNanos the time that a request has to be applied
  public RequestMemory(Fairness fairness, long timeoutNanos) {
    this.fairness = fairness;
    this.clock = fairness.clock();
    this.timeoutNanos = timeoutNanos;
    this.gate = new MemoryGate(fairness, ASSURED_PARTS, CEILING_QUARTERS);
    this.timedOutNanos = clock.nanos();
  }

  public Clock clock() {
    return clock;
  }

  public MemoryShares shares() {
    return fairness.memory();
  }

  /// Charges `bytes` to `lifetime` in the turn of its client, and runs `job`. Otherwise it runs `refuse`.
  public void await(ClientId client, Lifetime lifetime, long bytes, FairSlots.Job job, Consumer<EtcdException> refuse) {
    long arrivedNanos = clock.nanos();
    // The user is not known yet, so the client's name takes the place of a certificate's.
    Caller caller = new Caller(null, client.name(), client.connection(), Runnable::run).with(lifetime);
    FairSlots.Job charged =
        end -> {
          if (timedOutNanos - arrivedNanos >= timeoutNanos) {
            end.run();
            countRefusal();
            refuse.accept(EtcdException.of(EtcdError.TIMEOUT));
          } else {
            long begunNanos = clock.nanos();
            lifetime.charge(bytes);
            job.begin(() -> end(begunNanos, end));
          }
        };
    gate.await(caller, bytes, charged, refuse);
  }

  private void end(long begunNanos, Runnable leaveGate) {
    long now = clock.nanos();
    if (now - begunNanos >= timeoutNanos) {
      timedOutNanos = now;
    }
    leaveGate.run();
  }

  /// Counts a request that cannot wait.
  public void countRefusal() {
    fairness.budget().countShortage();
    fairness.delays().refused(Resource.MEMORY);
  }
}
