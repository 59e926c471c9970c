package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.raft.RawNode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The time in which a restarted member replicates and votes, but leaves clients and leadership to the other members.
///
/// It lasts only while the cluster does not need the member: the others elected the leader without it, and are a quorum
/// by themselves. Owned by the raft loop, except for [#isActive].
final class Standby {
  /// How long the links to the other members may take to connect.
  private static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RawNode node;
  private final PeerLinks links;
  private final Clock clock;
  private final long termAtStart;
  private volatile @Nullable Runnable onEnd;
  private long sinceNanos;
  private long timeoutNanos;

  Standby(RawNode node, PeerLinks links, Clock clock) {
    this.node = node;
    this.links = links;
    this.clock = clock;
    this.termAtStart = node.term();
  }

  /// Runs `onStart`, unless the cluster needs this member. `onEnd` runs in either case.
  void start(long timeout, Runnable onStart, Runnable onEnd) {
    this.onEnd = onEnd;
    this.sinceNanos = clock.nanos();
    this.timeoutNanos = timeout;
    check();
    if (isActive()) {
      onStart.run();
    }
  }

  boolean isActive() {
    return onEnd != null;
  }

  /// Ends the standby if its time is over or the cluster needs this member.
  void check() {
    if (isActive() && (clock.nanos() - sinceNanos >= timeoutNanos || hasVoted() || !othersAreAQuorum())) {
      end();
    }
  }

  void end() {
    Runnable ended = onEnd;
    onEnd = null;
    if (ended != null) {
      ended.run();
    }
  }

  /// A leader has voted for itself.
  private boolean hasVoted() {
    return node.term() > termAtStart && node.hardState().vote() != 0;
  }

  private boolean othersAreAQuorum() {
    List<Long> voters = node.confState().voters();
    boolean connecting = clock.nanos() - sinceNanos < CONNECT_NANOS;
    long others =
        voters.stream()
            .filter(id -> id != node.id() && (connecting || links.activeSinceNanos(id) != PeerLinks.INACTIVE))
            .count();
    return others > voters.size() / 2;
  }
}
