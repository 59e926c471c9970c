package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;

/// Holds back this member's proposals after a pause of its process, until a round of [ReadIndex] has ended. Owned by
/// the raft loop.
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
  private int openRounds;

  PauseCheck(Clock clock, Loop loop, ReadIndex readIndex, long pauseNanosMin) {
    this.clock = clock;
    this.loop = loop;
    this.readIndex = readIndex;
    this.pauseNanosMin = pauseNanosMin;
  }

  /// Call it in each turn of the loop. Each tick causes a turn.
  void beginTurn() {
    long now = clock.nanos();
    if (hasHadTurn && now - lastTurnNanos >= pauseNanosMin) {
      openRounds++;
      readIndex.await(loop, () -> openRounds--, why -> loop.execute(() -> openRounds--));
    }
    hasHadTurn = true;
    lastTurnNanos = now;
  }

  boolean holdsProposals() {
    return openRounds > 0;
  }
}
