package dev.kvorum.healing.compare;

import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A difference that two comparisons have shown, and which member holds the right data.
///
/// @param why names members, keys and revisions, but no value
record Mismatch(Verdict verdict, String why) {
  enum Verdict {
    THIS_MEMBER_DIFFERS("a majority of the voters agrees against this member, so this member stops serving its data"),
    OTHER_MEMBER_DIFFERS(
        "a majority of the voters has the data of this member; a member that differs stops serving when its own"
            + " comparison finds the difference, and must be replaced"),
    NO_MAJORITY(
        "no majority of the voters is known to agree, so this member continues to serve; start any member that is"
            + " down, or else read the keys from each member (etcdctl get --consistency=s --rev), decide which data is"
            + " right, and replace the other members or restore a backup");

    final String next;

    Verdict(String next) {
      this.next = next;
    }
  }

  /// @param second has the lists of records
  /// @return null if no present member differs in both comparisons
  static @Nullable Mismatch of(long self, MembershipView membership, SliceResult first, SliceResult second) {
    List<Long> differing =
        membership.members().stream()
            .map(ClusterMember::id)
            .filter(first.differing()::contains)
            .filter(second.differing()::contains)
            .toList();
    if (differing.isEmpty()) {
      return null;
    }
    for (long id : differing) {
      List<Long> group = differing.stream().filter(second.agreeingWith(id)::contains).toList();
      if (membership.isQuorum(group::contains)) {
        return new Mismatch(Verdict.THIS_MEMBER_DIFFERS, describe(membership, group, second));
      }
    }
    boolean hasMajority = membership.isQuorum(id -> id == self || first.agreeing().contains(id));
    return new Mismatch(
        hasMajority ? Verdict.OTHER_MEMBER_DIFFERS : Verdict.NO_MAJORITY,
        differing.stream().map(id -> describe(membership, List.of(id), second)).collect(Collectors.joining("; ")));
  }

  private static String describe(MembershipView membership, List<Long> group, SliceResult result) {
    String names =
        membership.members().stream()
            .filter(member -> group.contains(member.id()))
            .map(ClusterMember::describe)
            .collect(Collectors.joining(" and "));
    return "this member differs from " + names + ": " + Differences.describe(result, group.getFirst());
  }
}
