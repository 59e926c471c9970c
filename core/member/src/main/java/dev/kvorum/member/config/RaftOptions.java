package dev.kvorum.member.config;

import dev.kvorum.raft.RaftConfig;
import java.util.concurrent.TimeUnit;

/// The timing of elections and heartbeats, and the limits on messages in flight.
///
/// @param tickNanos a leader sends a heartbeat each tick
/// @param electionTicks a member campaigns after this many ticks without a message from a leader
/// @param preVote check that an election can be won before raising the term
/// @param fastFirstElection skip most of the first election timeout, once peers are reachable
/// @param limits etcd's limits. A member lowers the bytes in flight to what its memory plan allows
/// @param leaderPriority among healthy voters that reach as many members, the one with the highest leads
public record RaftOptions(
    long tickNanos, int electionTicks, boolean preVote, boolean fastFirstElection, RaftConfig.Limits limits,
    long leaderPriority) {
  public static final RaftOptions DEFAULT =
      new RaftOptions(
          TimeUnit.MILLISECONDS.toNanos(100), 10, true, true,
          RaftConfig.Limits.ETCD.withInflightBytes(Long.MAX_VALUE), 0);

  public long electionNanos() {
    return electionTicks * tickNanos;
  }

  /// How long another member may take to answer a small question. It leaves a second for a TLS handshake.
  public long questionTimeoutNanos() {
    return electionNanos() + TimeUnit.SECONDS.toNanos(1);
  }

  public RaftOptions withTickNanos(long value) {
    return new RaftOptions(value, electionTicks, preVote, fastFirstElection, limits, leaderPriority);
  }

  public RaftOptions withElectionTicks(int value) {
    return new RaftOptions(tickNanos, value, preVote, fastFirstElection, limits, leaderPriority);
  }

  public RaftOptions withPreVote(boolean value) {
    return new RaftOptions(tickNanos, electionTicks, value, fastFirstElection, limits, leaderPriority);
  }

  public RaftOptions withFastFirstElection(boolean value) {
    return new RaftOptions(tickNanos, electionTicks, preVote, value, limits, leaderPriority);
  }

  public RaftOptions withLimits(RaftConfig.Limits value) {
    return new RaftOptions(tickNanos, electionTicks, preVote, fastFirstElection, value, leaderPriority);
  }

  public RaftOptions withLeaderPriority(long value) {
    return new RaftOptions(tickNanos, electionTicks, preVote, fastFirstElection, limits, value);
  }
}
