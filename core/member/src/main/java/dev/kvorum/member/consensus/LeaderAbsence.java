package dev.kvorum.member.consensus;

/// Decides when clients are told that this member has no leader. Owned by the raft loop.
///
/// An etcd follower believes in a dead leader for one to two election timeouts, and the next leader is elected right
/// after that. A Kvorum follower forgets a dead leader at once ([FastElection]), just when that leader's clients
/// reconnect. The error `no leader` would end their watches, so the member first gives the election one election
/// timeout.
final class LeaderAbsence {
  /// After this many election timeouts without a leader, the streams that require one are ended.
  private static final int LOST_ELECTIONS = 3;

  private final int electionTicks;
  private final Runnable leaderLost;
  private long ticksWithoutLeader;
  private volatile boolean expectsLeader;

  LeaderAbsence(int electionTicks, Runnable leaderLost) {
    this.electionTicks = electionTicks;
    this.leaderLost = leaderLost;
  }

  /// Whether there is a leader, or an election that should bring one soon. Any thread.
  boolean expectsLeader() {
    return expectsLeader;
  }

  void changed(RaftStatus before, RaftStatus now) {
    if (now.lead() != 0) {
      ticksWithoutLeader = 0;
      expectsLeader = true;
    } else if (before.leader() && now.term() == before.term()) {
      expectsLeader = false; // it has stepped down because no quorum has answered for an election timeout
    }
  }

  void tick(long leader) {
    ticksWithoutLeader = leader == 0 ? ticksWithoutLeader + 1 : 0;
    if (ticksWithoutLeader == electionTicks) {
      expectsLeader = false;
    }
    if (ticksWithoutLeader == (long) LOST_ELECTIONS * electionTicks) {
      leaderLost.run();
    }
  }
}
