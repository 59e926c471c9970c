package dev.kvorum.state.membership;

import dev.kvorum.state.schema.Version;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The membership at one moment, for other loops to read.
///
/// @param members ascending by unsigned id
/// @param removedIds ascending, unsigned; these may never come back
/// @param clusterVersion null until the cluster has decided
public record MembershipView(
    List<ClusterMember> members, List<Long> removedIds, @Nullable Version clusterVersion, DowngradeInfo downgradeInfo) {
  public static final MembershipView EMPTY = new MembershipView(List.of(), List.of(), null, DowngradeInfo.NONE);

  public MembershipView {
    members = List.copyOf(members);
    removedIds = List.copyOf(removedIds);
  }

  public @Nullable ClusterMember member(long id) {
    for (ClusterMember member : members) {
      if (member.id() == id) {
        return member;
      }
    }
    return null;
  }

  /// False for a learner, and for an unknown ID.
  public boolean isVoter(long id) {
    ClusterMember member = member(id);
    return member != null && !member.isLearner();
  }

  public boolean isRemoved(long id) {
    return removedIds.contains(id);
  }

  /// All members except the one with that ID.
  public List<ClusterMember> others(long id) {
    return members.stream().filter(member -> member.id() != id).toList();
  }

  /// Whether the voters for whose ID `counts` holds are a majority.
  public boolean isQuorum(LongPredicate counts) {
    return isMajority(voterIds(), counts);
  }

  /// The same for any list of voters.
  public static boolean isMajority(List<Long> voterIds, LongPredicate counts) {
    return voterIds.stream().filter(counts::test).count() > voterIds.size() / 2;
  }

  public List<Long> voterIds() {
    return voters().stream().map(ClusterMember::id).toList();
  }

  public List<ClusterMember> voters() {
    return members.stream().filter(member -> !member.isLearner()).toList();
  }
}
