package dev.kvorum.member.consensus;

import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.Outage;
import dev.kvorum.member.host.ServingStatus;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides whether this member can serve, and when its clients are told that it cannot. Owned by the raft loop.
///
/// It counts ticks, so a pause of the whole process is no outage. A member without a leader takes three steps:
///
/// 1. After one election timeout, it refuses new calls that require a leader. An etcd follower believes in a dead
///    leader for that long, but a Kvorum follower forgets it at once ([FastElection]), just when that leader's clients
///    reconnect.
/// 2. After three, it ends the streams that require a leader, as etcd does.
/// 3. After four, it has an [Outage]. So has a member that has work waiting and applies no entry for that long,
///    and one that stays far behind the others ([ApplyLag]).
///
/// Clients are sent away once in an outage, as soon as [OtherVoters] do better. Afterwards a client with one endpoint
/// can come back. If outages follow each other, a pause that doubles lies between two such times.
final class Availability {
  private static final int LEADER_LOST_ELECTIONS = 3;
  private static final int OUTAGE_ELECTIONS = 4;
  private static final int PAUSE_ELECTIONS_MIN = 10;
  private static final int PAUSE_ELECTIONS_MAX = 160;

  /// How long new streams are refused. A client with several endpoints reconnects to this member at once, and picks the
  /// members in turn for its next stream: Go's watch after 1 ms, Go's renewals every 500 ms.
  private static final long SEND_AWAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final int electionTicks;
  private final long sendAwayTicks;
  private final Lifecycle lifecycle;
  private final ApplyLag lag;
  private boolean hasHadLeader;
  private long ticks;
  private long ticksWithoutLeader;
  private long ticksWithoutProgress;
  /// Whether clients have been sent away in this outage.
  private boolean hasSentAway;
  private long sentAwayTick;
  /// From `sentAwayTick` until clients can be sent away again; 0 before the first time.
  private long pauseTicks;
  private long applied;
  private volatile boolean expectsLeader;
  private volatile ServingStatus status = ServingStatus.SERVING;

  /// What the member is doing at a tick.
  ///
  /// @param applied the last entry that the apply loop has finished, even if its turn goes on
  /// @param isLogStalled whether the WAL has made no progress for an election timeout
  /// @param isInstalling whether a snapshot from the leader is being loaded, which takes long and applies no entry
  record Observation(
      boolean hasLeader, long committed, long applied, boolean isLogStalled, boolean isInstalling,
      OtherVoters others) {}

  Availability(int electionTicks, long tickNanos, Lifecycle lifecycle) {
    this.electionTicks = electionTicks;
    this.sendAwayTicks = Math.ceilDiv(SEND_AWAY_NANOS, tickNanos);
    this.lifecycle = lifecycle;
    this.lag = new ApplyLag(electionTicks);
  }

  /// Whether there is a leader, or an election that should bring one soon. Any thread.
  boolean expectsLeader() {
    return expectsLeader;
  }

  /// Any thread.
  ServingStatus status() {
    return status;
  }

  void changed(RaftStatus before, RaftStatus now) {
    if (now.lead() != 0) {
      hasHadLeader = true;
      ticksWithoutLeader = 0;
      expectsLeader = true;
    } else if (before.leader() && now.term() == before.term()) {
      expectsLeader = false; // it has stepped down because no quorum has answered for an election timeout
    }
  }

  void tick(Observation now) {
    ticks++;
    countLeaderAbsence(now);
    countStall(now);
    lag.tick(now.applied(), now.others().appliedIndex());
    Outage outage = hasHadLeader ? outage(now) : null; // a member has no clients before its first leader
    if (outage == null || status.outage() == Outage.LAGGING && outage != Outage.LAGGING) {
      hasSentAway = false; // a lag can last long, and clients come back meanwhile
    }
    boolean othersDoBetter = outage != null && othersDoBetter(outage, now);
    boolean sendsAway = othersDoBetter && sendsAway();
    ServingStatus next = outage == null ? ServingStatus.SERVING : new ServingStatus(outage, othersDoBetter, sendsAway);
    if (!Objects.equals(next, status)) {
      status = next;
      lifecycle.servingChanged();
    }
  }

  private static boolean othersDoBetter(Outage outage, Observation now) {
    OtherVoters others = now.others();
    if (others.appliedIndex() > now.applied()) {
      return true;
    }
    return outage == Outage.NO_LEADER
        ? others.mayHaveLeader()
        : others.anyMakesNoReports() && now.committed() > now.applied();
  }

  /// Goes on with sending clients away, or begins if that is due.
  private boolean sendsAway() {
    long elapsedTicks = ticks - sentAwayTick;
    if (status.sendsClientsAway()) {
      return elapsedTicks < sendAwayTicks;
    }
    if (hasSentAway || elapsedTicks < pauseTicks) {
      return false;
    }
    long pauseTicksMax = (long) PAUSE_ELECTIONS_MAX * electionTicks;
    boolean isRepeated = pauseTicks > 0 && elapsedTicks < 2 * pauseTicksMax;
    pauseTicks = isRepeated ? Math.min(2 * pauseTicks, pauseTicksMax) : (long) PAUSE_ELECTIONS_MIN * electionTicks;
    sentAwayTick = ticks;
    hasSentAway = true;
    return true;
  }

  private void countLeaderAbsence(Observation now) {
    ticksWithoutLeader = now.hasLeader() ? 0 : ticksWithoutLeader + 1;
    if (ticksWithoutLeader == electionTicks) {
      expectsLeader = false;
    }
    if (ticksWithoutLeader == (long) LEADER_LOST_ELECTIONS * electionTicks) {
      lifecycle.leaderLost();
    }
  }

  private void countStall(Observation now) {
    boolean hasWork = now.isLogStalled() || now.committed() > now.applied();
    if (!hasWork || now.applied() != applied) {
      ticksWithoutProgress = 0;
    } else if (!now.isInstalling()) {
      ticksWithoutProgress++;
    }
    applied = now.applied();
  }

  private @Nullable Outage outage(Observation now) {
    long ticksMax = (long) OUTAGE_ELECTIONS * electionTicks;
    if (ticksWithoutLeader >= ticksMax) {
      return Outage.NO_LEADER;
    }
    if (ticksWithoutProgress < ticksMax) {
      return lag.lags() ? Outage.LAGGING : null;
    }
    // When the WAL recovers, the apply loop needs a moment. That is no new cause.
    return now.isLogStalled() || status.outage() == Outage.WAL_STALLED ? Outage.WAL_STALLED : Outage.APPLY_STALLED;
  }
}
