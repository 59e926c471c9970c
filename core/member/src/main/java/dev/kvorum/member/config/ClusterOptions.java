package dev.kvorum.member.config;

import java.util.List;
import java.util.Map;

/// How a member comes to its cluster, and what that allows.
///
/// @param initial who founds it: each one's name, and the peer URLs it is known by
/// @param token tells clusters apart that begin with the same URLs
/// @param forceNew makes a new cluster of this member alone, with all that it holds
/// @param strictReconfigCheck refuse a change of members that would cost the quorum
/// @param learnersMax part of what members agree on: the same on all of them
public record ClusterOptions(
    Map<String, List<String>> initial,
    String token,
    boolean forceNew,
    boolean strictReconfigCheck,
    int learnersMax) {
  /// The founding of a new cluster by `members`.
  public static ClusterOptions founding(Map<String, List<String>> members) {
    return new ClusterOptions(members, "etcd-cluster", false, true, 1);
  }

  public ClusterOptions withInitial(Map<String, List<String>> value) {
    return new ClusterOptions(value, token, forceNew, strictReconfigCheck, learnersMax);
  }

  public ClusterOptions withToken(String value) {
    return new ClusterOptions(initial, value, forceNew, strictReconfigCheck, learnersMax);
  }

  public ClusterOptions withForceNew(boolean value) {
    return new ClusterOptions(initial, token, value, strictReconfigCheck, learnersMax);
  }

  public ClusterOptions withStrictReconfigCheck(boolean value) {
    return new ClusterOptions(initial, token, forceNew, value, learnersMax);
  }

  public ClusterOptions withLearnersMax(int value) {
    return new ClusterOptions(initial, token, forceNew, strictReconfigCheck, value);
  }
}
