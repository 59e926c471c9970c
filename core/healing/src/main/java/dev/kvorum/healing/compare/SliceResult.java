package dev.kvorum.healing.compare;

import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the members have answered about one slice.
///
/// Under load, no two members answer at the same log index. The revisions of the others must then lie between this
/// member's positions `before` and `after` the poll.
///
/// @param others by member ID, without the members that gave no answer
record SliceResult(
    RevisionRange range, AppliedPosition before, AppliedPosition after, SliceAnswer own,
    Map<Long, SliceAnswer> others) {

  static AppliedPosition positionOf(SliceAnswer answer) {
    return new AppliedPosition(answer.getIndex(), answer.getRevision(), answer.getCompactRevision());
  }

  SliceAnswer answerOf(long id) {
    return Objects.requireNonNull(others.get(id));
  }

  /// The members that have the same records as this member.
  List<Long> agreeing() {
    return select(other -> agree(own, other) && contradictedBy(other) == null);
  }

  /// The members that differ from this member. A member that is only behind or ahead neither agrees nor differs.
  List<Long> differing() {
    return select(other -> hasOtherRecords(other) || hasOtherState(own, other) || contradictedBy(other) != null);
  }

  /// The other members that agree with member `id`, that member included.
  List<Long> agreeingWith(long id) {
    return select(other -> agree(answerOf(id), other));
  }

  boolean hasOtherRecords(SliceAnswer other) {
    return isComparable(own, other) && own.getSlice().getHash() != other.getSlice().getHash();
  }

  static boolean hasOtherState(SliceAnswer one, SliceAnswer other) {
    return one.hasState() && other.hasState() && !one.getState().equals(other.getState());
  }

  /// Whether this member's data is more than a copy of one member's: it equals that of all voters, or that of two
  /// voters that are no copies. One of the two can be its source.
  boolean confirms(long self, MembershipView membership) {
    List<Long> equal = agreeing();
    List<Long> voters = membership.voterIds();
    return voters.stream().allMatch(id -> id == self || equal.contains(id))
        || equal.stream().filter(voters::contains).filter(id -> !answerOf(id).hasCopy()).count() >= 2;
  }

  /// The position of this member that the answer contradicts, or null.
  @Nullable AppliedPosition contradictedBy(SliceAnswer other) {
    return Stream.of(before, after).filter(positionOf(other)::contradicts).findFirst().orElse(null);
  }

  private List<Long> select(Predicate<SliceAnswer> test) {
    return others.keySet().stream().filter(id -> test.test(answerOf(id))).toList();
  }

  private static boolean agree(SliceAnswer one, SliceAnswer other) {
    return isComparable(one, other)
        && one.getSlice().getHash() == other.getSlice().getHash()
        && !hasOtherState(one, other)
        && !positionOf(one).contradicts(positionOf(other));
  }

  private static boolean isComparable(SliceAnswer one, SliceAnswer other) {
    return one.hasSlice() && other.hasSlice() && one.getSlice().getEnd().equals(other.getSlice().getEnd());
  }
}
