package dev.kvorum.member.write;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;

/// Holds back own and forwarded proposals after a pause of this process, until a round of [ReadIndex] has ended. Owned
/// by the raft loop.
///
/// The requests that have arrived during a pause are read at once. But the leader may have changed, and the peers may
/// have closed their streams. Raft would lose these proposals, and cannot repeat them. It does repeat a round.
final class PauseCheck {
  private final Clock clock;
  private final Loop loop;
  private final ReadIndex readIndex;
  private final long pauseNanosMin;
  private boolean hasHadTurn;
  private long lastTurnNanos;
  private boolean isHolding;

  PauseCheck(Clock clock, Loop loop, ReadIndex readIndex, long pauseNanosMin) {
    this.clock = clock;
    this.loop = loop;
    this.readIndex = readIndex;
    this.pauseNanosMin = pauseNanosMin;
  }

  /// Call it at least once in each turn of the loop. Each tick causes a turn.
  boolean holdsProposals() {
    long now = clock.nanos();
    if (hasHadTurn && now - lastTurnNanos >= pauseNanosMin && !isHolding) {
      isHolding = true;
      readIndex.await(Caller.member(loop), () -> isHolding = false, why -> isHolding = false);
    }
    hasHadTurn = true;
    lastTurnNanos = now;
    return isHolding;
  }
}
