package dev.kvorum.healing.join;

import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.List;

/// Whether some members hold the same keys as the leader. A pure function.
///
/// @param different the members whose keys differ from the leader's
/// @param isProven whether none differs, and a quorum with all learners among the members is equal
record Agreement(List<ClusterMember> different, boolean isProven) {
  /// @param hashes of one revision, with the leader's own
  static Agreement of(long leaderId, Survey<KeyHash> hashes, int quorum) {
    KeyHash own = hashes.values().get(leaderId);
    List<ClusterMember> equal = new ArrayList<>();
    List<ClusterMember> different = new ArrayList<>();
    for (Survey.Given<KeyHash> other : hashes.given()) {
      KeyHash hash = other.value();
      if (own != null && own.hashRevision() == hash.hashRevision() && own.compactRevision() == hash.compactRevision()) {
        (hash.contradicts(own) ? different : equal).add(other.member());
      }
    }
    boolean areLearnersEqual =
        hashes.answers().stream().map(Survey.Answer::member).filter(ClusterMember::isLearner).allMatch(equal::contains);
    return new Agreement(different, different.isEmpty() && equal.size() >= quorum && areLearnersEqual);
  }
}
