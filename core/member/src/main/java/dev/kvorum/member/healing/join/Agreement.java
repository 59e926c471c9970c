package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.healing.Gather;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Checks that members hold the same keys as the leader, before another member depends on the leader's copy. Every
/// member reads its whole history for that. Owned by the apply loop.
final class Agreement {
  /// In election timeouts: how long a disagreement is remembered, so that a member that waits causes little load.
  private static final int DISAGREEMENT_WAIT = 20;
  /// A member has to hash 10 MB in a second.
  private static final long NANOS_PER_BYTE = 100;

  private final MemberParts parts;
  private final Survey survey;
  private final Map<List<ClusterMember>, Obstacle> disagreements = new HashMap<>();

  Agreement(MemberParts parts, Survey survey) {
    this.parts = parts;
    this.survey = survey;
  }

  /// Passes if no member differs, and `quorum` members, with all learners among them, are equal to this member.
  void check(List<ClusterMember> members, int quorum, Runnable passed, Consumer<Obstacle> failed) {
    Obstacle known = disagreements.get(members);
    if (known != null) {
      failed.accept(known);
      return;
    }
    long revision = commonRevision(members);
    Map<Long, KeyHash> hashes = new HashMap<>();
    Gather.all(
        members,
        (member, done) -> {
          Consumer<KeyHash> answered =
              hash -> {
                hashes.put(member.id(), hash);
                done.run();
              };
          hash(member.id(), revision, Reply.on(parts.loop(), answered, why -> done.run()));
        },
        () -> judge(members, quorum, hashes).ifPresentOrElse(failed, passed));
  }

  /// 0, for the newest, if the store is compacted up to there. For a compacted revision, members answer with the hash
  /// that they took during the compaction, if they have one.
  private long commonRevision(List<ClusterMember> members) {
    try (KvView view = parts.state().view()) {
      return members.stream()
          .map(member -> survey.answerAt(member.id()))
          .mapToLong(status -> status == null ? view.currentRevision() : status.getRevision())
          .filter(revision -> revision > view.compactRevision())
          .min()
          .orElse(0);
    }
  }

  private void hash(long id, long revision, Reply<KeyHash> reply) {
    if (id == parts.memberId()) {
      parts.keyHasher().hash(revision, reply);
    } else {
      long timeout = parts.config().requestTimeoutNanos() + NANOS_PER_BYTE * parts.state().backendSize().bytes();
      parts.links().ask(id, (peer, answer) -> peer.hashKv(Caller.LOCAL, revision, answer), timeout, reply);
    }
  }

  private Optional<Obstacle> judge(List<ClusterMember> members, int quorum, Map<Long, KeyHash> hashes) {
    KeyHash own = hashes.get(parts.memberId());
    List<ClusterMember> equal = new ArrayList<>();
    List<ClusterMember> different = new ArrayList<>();
    for (ClusterMember member : members) {
      KeyHash other = hashes.get(member.id());
      if (own != null && other != null && areComparable(own, other)) {
        (other.hash() == own.hash() ? equal : different).add(member);
      }
    }
    if (!different.isEmpty()) {
      Obstacle obstacle =
          Obstacles.disagreement(different.stream().map(Survey::describe).collect(Collectors.joining(" and ")));
      disagreements.put(members, obstacle);
      parts.loop().schedule(DISAGREEMENT_WAIT * parts.electionNanos(), () -> disagreements.remove(members));
      return Optional.of(obstacle);
    }
    boolean areLearnersEqual = members.stream().filter(ClusterMember::isLearner).allMatch(equal::contains);
    return equal.size() >= quorum && areLearnersEqual
        ? Optional.empty()
        : Optional.of(Obstacles.temporary("too few members could hash the same revision of their keys"));
  }

  private static boolean areComparable(KeyHash one, KeyHash other) {
    return one.hashRevision() == other.hashRevision() && one.compactRevision() == other.compactRevision();
  }
}
