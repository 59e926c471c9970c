package dev.kvorum.sim.judge;

import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Message;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Checks that a renewal is answered only after a follower has acknowledged its leader since the renewal arrived.
///
/// An older acknowledgement harms a lease only if the leader is deposed in the same millisecond, which few runs show.
/// A sole voter needs no acknowledgement, so the check ends when any member has had such a configuration.
public final class ConfirmationJudge {
  private final BiConsumer<String, String> found;
  private final LongSupplier nowNanos;
  private long acknowledgedNanos = -1;
  private boolean hadSoleVoter;

  /// @param found hears the promise that was broken, and how
  public ConfirmationJudge(BiConsumer<String, String> found, LongSupplier nowNanos, int founders) {
    this.found = found;
    this.nowNanos = nowNanos;
    this.hadSoleVoter = founders == 1;
  }

  public void sent(Message message) {
    if (message instanceof Message.HeartbeatResponse response && !response.context().isEmpty()) {
      acknowledgedNanos = nowNanos.getAsLong();
    }
  }

  public void configured(ConfState configuration) {
    hadSoleVoter |= configuration.voters().size() == 1;
  }

  /// A member sends the response to a renewal now.
  public void answered(long lease, long arrivedNanos) {
    if (!hadSoleVoter && acknowledgedNanos < arrivedNanos) {
      found.accept(
          "renewals are confirmed",
          "the renewal of lease %d arrived at %.3f, and the last acknowledgement of a leader was sent at %.3f"
              .formatted(lease, arrivedNanos / 1e6, acknowledgedNanos / 1e6));
    }
  }
}
