package dev.kvorum.sim.judge;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Checks that a renewal is answered only after a follower has acknowledged a round of heartbeats that began after the
/// renewal arrived. If such a round is overdue, one that began within an election timeout before the renewal is enough.
/// One within two election timeouts is enough for a response with a shorter TTL.
///
/// An earlier round harms a lease only if the leader is deposed during that round, which few runs show.
/// A sole voter needs no acknowledgement, so the check pauses while any member has such a configuration.
public final class ConfirmationJudge {
  /// An election timeout, and a quarter of it. Both allow for the drift of the members' clocks.
  private static final long EARLIER_ROUND_NANOS = 1_050_000_000L;
  private static final long OVERDUE_NANOS = 235_000_000L;

  private final BiConsumer<String, String> found;
  private final LongSupplier nowNanos;
  private final Map<Round, Long> beganNanos = new HashMap<>();
  /// When the newest round with an acknowledgement began, by term.
  private final Map<Long, Long> acknowledgedNanos = new HashMap<>();
  /// The machines whose configuration has one voter.
  private final Set<String> withSoleVoter = new HashSet<>();

  /// When such a configuration last ended.
  private long soleVoterEndedNanos = -1;

  private record Round(long term, Bytes context) {}

  /// @param found receives the violated property and the details
  public ConfirmationJudge(BiConsumer<String, String> found, LongSupplier nowNanos) {
    this.found = found;
    this.nowNanos = nowNanos;
  }

  public void sent(Message message) {
    if (message instanceof Message.Heartbeat beat && !beat.context().isEmpty()) {
      beganNanos.putIfAbsent(new Round(beat.term(), beat.context()), nowNanos.getAsLong());
    } else if (message instanceof Message.HeartbeatResponse response) {
      Long roundNanos = beganNanos.get(new Round(response.term(), response.context()));
      if (roundNanos != null) {
        acknowledgedNanos.merge(response.term(), roundNanos, Math::max);
      }
    }
  }

  /// @param configuration empty when the process has ended
  public void configured(String machine, ConfState configuration) {
    if (configuration.voters().size() == 1) {
      withSoleVoter.add(machine);
    } else if (withSoleVoter.remove(machine)) {
      soleVoterEndedNanos = nowNanos.getAsLong();
    }
  }

  /// A member sends the response to a renewal now.
  public void answered(long lease, long arrivedNanos, boolean hasShorterTtl) {
    boolean isOverdue = nowNanos.getAsLong() - arrivedNanos >= OVERDUE_NANOS;
    long earlierNanos = isOverdue ? EARLIER_ROUND_NANOS : 0;
    if (!isConfirmedSince(arrivedNanos - (hasShorterTtl ? 2 * EARLIER_ROUND_NANOS : earlierNanos))) {
      found.accept(
          "renewals are confirmed",
          "the renewal of lease %d arrived at %.3f, and the newest acknowledged round began at %.3f"
              .formatted(lease, arrivedNanos / 1e6, newestRoundNanos() / 1e6));
    }
  }

  /// Whether the next leader's extension of each TTL covers a renewal that is answered now, however soon it is elected.
  /// The rounds of a new leader say nothing about an old one that may still answer.
  public boolean coversWholeTtl(long arrivedNanos) {
    long recentNanos = arrivedNanos - EARLIER_ROUND_NANOS * 9 / 10;
    long oldestNanos = arrivedNanos - 2 * EARLIER_ROUND_NANOS;
    return isConfirmedSince(recentNanos)
        && acknowledgedNanos.values().stream().noneMatch(nanos -> nanos >= oldestNanos && nanos < recentNanos);
  }

  private long newestRoundNanos() {
    return acknowledgedNanos.values().stream().max(Long::compare).orElse(-1L);
  }

  private boolean isConfirmedSince(long nanos) {
    return !withSoleVoter.isEmpty() || Math.max(soleVoterEndedNanos, newestRoundNanos()) >= nanos;
  }
}
