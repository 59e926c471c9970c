package dev.kvorum.member.placement;

import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.member.placement.DiskSpeed.Faster;
import dev.kvorum.member.placement.PlacementRules.Decision.Move;
import dev.kvorum.member.placement.PlacementRules.Decision.Stay;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides where the leader belongs. A pure function.
///
/// A leader that can go on leading moves only to a voter that reaches more members, or as many with a far faster disk
/// or a higher priority. So under lasting conditions the moves come to an end.
///
/// @param members all, including the learners
/// @param followers the voters to which the leader is connected
/// @param failedTarget of this leader's last transfer, or 0
record PlacementRules(
    List<ClusterMember> members, Voter leader, List<Voter> followers, Set<Circumstance> circumstances,
    long failedTarget) {
  /// How many times as long as another member the leader must wait, before that member counts as doing better.
  private static final int STALL_FACTOR = 4;

  enum Circumstance {
    /// A member runs etcd or an older Kvorum.
    MIXED_CLUSTER,
    /// A transfer would start the snapshot again.
    SENDING_SNAPSHOT,
    /// A member with a cut link raises its term, and would depose each leader that reaches it.
    NO_PRE_VOTE,
    CHOSEN_BY_OPERATOR,
    /// Leadership has recently left a slow disk, which may be that of the preferred member.
    AFTER_SLOW_DISK,
    /// The leader's WAL has hung for so long that a transfer is worth trying without full evidence.
    WAL_HUNG,
    SELF_HEALING
  }

  sealed interface Decision {
    /// @param why empty if there is nothing to say
    record Stay(String why) implements Decision {}

    record Move(ClusterMember target, Reason reason, String why) implements Decision {}
  }

  Decision decide() {
    Optional<Decision> stalled = forStall();
    if (stalled.isPresent()) {
      return stalled.get();
    } else if (leader.fitness() == Fitness.DAMAGED) {
      return best(voter -> hasSoundData(voter) || isStarting(voter))
          .<Decision>map(target -> new Move(target.member(), Reason.DAMAGE, "its data was damaged or deleted"))
          .orElse(new Stay("its data is damaged or deleted, but it reaches no healthy voter"));
    } else if (circumstances.contains(Circumstance.MIXED_CLUSTER)) {
      return new Stay("a member runs etcd or an older Kvorum, so the leader is not moved");
    } else if (circumstances.contains(Circumstance.SENDING_SNAPSHOT)) {
      return new Stay("it is not moved while it sends a snapshot");
    }
    return forCutLink().or(this::forSlowDisk).orElseGet(this::byPriority);
  }

  /// For a leader that cannot go on, whatever the others are like.
  Optional<Voter> successor() {
    return best(any -> true);
  }

  /// A transfer helps only if the target does far better, and has a quorum of working WALs to commit with. The
  /// target may reach voters that the leader does not.
  private Optional<Decision> forStall() {
    long tolerableNanos = leader.waits().getLongestNanos() / STALL_FACTOR;
    long working =
        Stream.concat(Stream.of(leader), followers.stream())
            .filter(voter -> voter.waits().getWalNanos() <= tolerableNanos)
            .count();
    long voters = members.stream().filter(member -> !member.isLearner()).count();
    long outOfReach = circumstances.contains(Circumstance.WAL_HUNG) ? voters - 1 - followers.size() : 0;
    if (tolerableNanos == 0 || 2 * (working + outOfReach) <= voters) {
      return Optional.empty();
    }
    return best(voter -> canTakeOver(voter) && voter.waits().getLongestNanos() <= tolerableNanos)
        .map(target -> new Move(target.member(), Reason.HUNG_DISK, "it was stalled"));
  }

  private static boolean canTakeOver(Voter voter) {
    return voter.fitness() == Fitness.NO_REPORTS || isStarting(voter) || (hasSoundData(voter) && voter.isCaughtUp());
  }

  private Optional<Decision> forCutLink() {
    return best(voter -> isFit(voter) && compareReach(voter, leader) > 0)
        .map(
            target ->
                circumstances.contains(Circumstance.NO_PRE_VOTE)
                    ? new Stay("it does not reach " + missedBy(leader) + ", but stays because of --pre-vote=false")
                    : new Move(target.member(), Reason.CUT_LINK, "it did not reach " + missedBy(leader)));
  }

  private Optional<Decision> forSlowDisk() {
    if (!circumstances.contains(Circumstance.SELF_HEALING) || leader.fitness() != Fitness.HEALTHY) {
      return Optional.empty();
    }
    return followers.stream()
        .filter(voter -> isFit(voter) && compareReach(voter, leader) >= 0 && voter.disk() instanceof Faster)
        .min(Comparator.comparingLong(voter -> ((Faster) voter.disk()).followerNanos()))
        .map(target -> new Move(target.member(), Reason.SLOW_DISK, "its disk was slow"));
  }

  private Decision byPriority() {
    Predicate<Voter> isPreferred = voter -> voter.priority() > leader.priority();
    if (circumstances.contains(Circumstance.CHOSEN_BY_OPERATOR)) {
      return new Stay("priorities do not apply until the leader changes again");
    }
    Voter target = best(isPreferred.and(voter -> objectionTo(voter).isEmpty())).orElse(null);
    if (target != null) {
      return new Move(target.member(), Reason.PRIORITY, "its priority was lower");
    }
    Voter preferred = best(isPreferred).orElse(null);
    if (preferred != null) {
      return new Stay(preferred.member().describe() + " has a higher priority, but " + objectionTo(preferred));
    } else if (!missedBy(leader).isEmpty()) {
      return new Stay("it does not reach " + missedBy(leader) + ", but no healthy voter reaches more members");
    }
    boolean isHigher = followers.stream().anyMatch(voter -> voter.priority() < leader.priority());
    return new Stay(isHigher ? "no voter has a higher priority" : "");
  }

  /// @return empty if there is none
  private String objectionTo(Voter voter) {
    if (voter.fitness() != Fitness.HEALTHY) {
      return voter.fitness() == Fitness.STANDBY ? "is warming up" : "is not healthy";
    } else if (!voter.isCaughtUp()) {
      return "is behind";
    } else if (compareReach(voter, leader) < 0) {
      return "does not reach " + missedBy(voter);
    } else if (voter.disk() instanceof DiskSpeed.Slower) {
      return "has a far slower disk";
    }
    return circumstances.contains(Circumstance.AFTER_SLOW_DISK) ? "leadership has recently left a slow disk" : "";
  }

  private Optional<Voter> best(Predicate<Voter> isEligible) {
    return followers.stream()
        .filter(isEligible)
        .max(
            Comparator.comparing(PlacementRules::hasSoundData)
                .thenComparing(voter -> voter.id() != failedTarget)
                .thenComparing(PlacementRules::isFit)
                .thenComparing(this::compareReach)
                .thenComparing(voter -> !(voter.disk() instanceof DiskSpeed.Slower))
                .thenComparingLong(Voter::priority)
                .thenComparing(Voter::connectedSinceNanos, Comparator.reverseOrder()));
  }

  private static boolean isFit(Voter voter) {
    return voter.fitness() == Fitness.HEALTHY && voter.isCaughtUp();
  }

  /// A member becomes ready with a commit. A damaged leader commits nothing if too many followers need its snapshot.
  private static boolean isStarting(Voter voter) {
    return voter.fitness() == Fitness.UNKNOWN && voter.isCaughtUp();
  }

  private static boolean hasSoundData(Voter voter) {
    return List.of(Fitness.HEALTHY, Fitness.STANDBY, Fitness.NO_REPORTS).contains(voter.fitness());
  }

  /// One voter counts more than all learners.
  private int compareReach(Voter one, Voter other) {
    return Long.compare(reach(one), reach(other));
  }

  private long reach(Voter voter) {
    return members.stream()
        .filter(member -> voter.reached().contains(member.id()))
        .mapToLong(member -> member.isLearner() ? 1 : members.size())
        .sum();
  }

  private String missedBy(Voter voter) {
    return members.stream()
        .filter(member -> !voter.reached().contains(member.id()))
        .map(ClusterMember::describe)
        .collect(Collectors.joining(" and "));
  }
}
