package dev.kvorum.healing.join;

import dev.kvorum.state.membership.ClusterMember;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Decides what a `--force-new-cluster` does that the previous start had, too. A pure function.
///
/// @param stored the members in this member's data
/// @param running for each address at which a member of this cluster runs, the members that it knows
record ForceRules(long memberId, List<ClusterMember> stored, Map<List<String>, List<ClusterMember>> running) {
  enum Decision {
    FORCE,
    /// The cluster has a quorum, so the flag is left over.
    IGNORE,
    /// The quorum is lost, unless more members answer soon.
    WAIT
  }

  Decision decide() {
    if (stored.stream().allMatch(member -> member.id() == memberId) || isClone()) {
      return Decision.FORCE;
    }
    // Another member's list may be newer. It may also be older, so this member does not complete a quorum of that list.
    boolean hasQuorum = hasQuorum(stored, true) || running.values().stream().anyMatch(list -> hasQuorum(list, false));
    return hasQuorum ? Decision.IGNORE : Decision.WAIT;
  }

  /// A member that is starting does not answer. So if this ID answers, another process has it.
  private boolean isClone() {
    return running.entrySet().stream()
        .map(answer -> Statuses.memberAt(answer.getValue(), answer.getKey()))
        .anyMatch(member -> member != null && member.id() == memberId);
  }

  private boolean hasQuorum(List<ClusterMember> members, boolean withSelf) {
    List<ClusterMember> voters = members.stream().filter(member -> !member.isLearner()).toList();
    return voters.stream().filter(voter -> voter.id() == memberId ? withSelf : runs(voter)).count() > voters.size() / 2;
  }

  private boolean runs(ClusterMember member) {
    return running.keySet().stream().anyMatch(urls -> !Collections.disjoint(urls, member.peerUrlsOrNone()));
  }
}
