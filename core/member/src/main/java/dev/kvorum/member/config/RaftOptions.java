package dev.kvorum.member.config;

import dev.kvorum.raft.RaftConfig;
import java.util.concurrent.TimeUnit;

/// The pace of elections and heartbeats, and how much is on its way between members.
///
/// @param tickNanos a leader sends a heartbeat each tick
/// @param electionTicks without a word from a leader after which a member campaigns
/// @param preVote ask first whether a campaign could be won, and disturb nobody if not
/// @param fastFirstElection start most of the way into the first election timeout, once others are in reach
/// @param limits etcd's, but for the bytes on their way
public record RaftOptions(
    long tickNanos, int electionTicks, boolean preVote, boolean fastFirstElection, RaftConfig.Limits limits) {
  /// The plan of memory may allow less.
  private static final long INFLIGHT_BYTES_MAX = 16 << 20;

  public static final RaftOptions DEFAULT =
      new RaftOptions(
          TimeUnit.MILLISECONDS.toNanos(100), 10, true, true,
          RaftConfig.Limits.ETCD.withInflightBytes(INFLIGHT_BYTES_MAX));

  public long electionNanos() {
    return electionTicks * tickNanos;
  }

  public RaftOptions withTickNanos(long value) {
    return new RaftOptions(value, electionTicks, preVote, fastFirstElection, limits);
  }

  public RaftOptions withElectionTicks(int value) {
    return new RaftOptions(tickNanos, value, preVote, fastFirstElection, limits);
  }

  public RaftOptions withPreVote(boolean value) {
    return new RaftOptions(tickNanos, electionTicks, value, fastFirstElection, limits);
  }

  public RaftOptions withFastFirstElection(boolean value) {
    return new RaftOptions(tickNanos, electionTicks, preVote, value, limits);
  }

  public RaftOptions withLimits(RaftConfig.Limits value) {
    return new RaftOptions(tickNanos, electionTicks, preVote, fastFirstElection, value);
  }
}
