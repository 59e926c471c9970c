package dev.kvorum.member.config;

import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.Map;

/// How a member enters its cluster, and which membership changes are allowed.
///
/// @param initial the name and peer URLs of each founding member
/// @param token distinguishes clusters that are founded with the same URLs
/// @param forceNew makes a new cluster of this member alone, with all its data
/// @param strictReconfigCheck refuse a membership change that would lose the quorum
/// @param learnersMax must be the same on all members
/// @param isReadReplica see [MemberConfig#asReadReplica]
public record ClusterOptions(
    Map<String, List<String>> initial,
    String token,
    boolean forceNew,
    boolean strictReconfigCheck,
    int learnersMax,
    boolean isReadReplica) {
  /// The founding of a new cluster by `members`.
  public static ClusterOptions founding(Map<String, List<String>> members) {
    return new ClusterOptions(members, "etcd-cluster", false, true, 1, false);
  }

  /// Stands for the token in messages to peers and in the backup.
  public long tokenHash() {
    return MemberIds.ofBootstrap(List.of(), token);
  }

  public ClusterOptions withInitial(Map<String, List<String>> value) {
    return new ClusterOptions(value, token, forceNew, strictReconfigCheck, learnersMax, isReadReplica);
  }

  public ClusterOptions withToken(String value) {
    return new ClusterOptions(initial, value, forceNew, strictReconfigCheck, learnersMax, isReadReplica);
  }

  public ClusterOptions withForceNew(boolean value) {
    return new ClusterOptions(initial, token, value, strictReconfigCheck, learnersMax, isReadReplica);
  }

  public ClusterOptions withStrictReconfigCheck(boolean value) {
    return new ClusterOptions(initial, token, forceNew, value, learnersMax, isReadReplica);
  }

  public ClusterOptions withLearnersMax(int value) {
    return new ClusterOptions(initial, token, forceNew, strictReconfigCheck, value, isReadReplica);
  }

  public ClusterOptions withReadReplica(boolean value) {
    return new ClusterOptions(initial, token, forceNew, strictReconfigCheck, learnersMax, value);
  }
}
