package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.NetworkFacts.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The link between two members, from what both ends tell.
///
/// @param roundTripNanos 0 unless the link is up and both ends have told their facts. A question that etcd does not
///     know takes several round trips
/// @param isSettled see [NetworkFacts.Link]
public record MemberLink(
    ExaminedMember one, ExaminedMember other, State state, long roundTripNanos, boolean isSettled) {
  public enum State {
    UP,
    /// A member does not answer, or the link has just failed.
    DOWN,
    /// The link has been down for a while, during which both ends have had a working link.
    CUT
  }

  /// Leaves out the links that neither end has measured.
  public static List<MemberLink> among(List<ExaminedMember> members) {
    List<MemberLink> links = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      ExaminedMember one = members.get(i);
      for (ExaminedMember other : members.subList(i + 1, members.size())) {
        List<Link> told = Stream.concat(told(one, other), told(other, one)).toList();
        if (told.stream().anyMatch(link -> !link.isUp())) {
          boolean isCut = isCut(one, other, members) || isCut(other, one, members);
          links.add(new MemberLink(one, other, isCut ? State.CUT : State.DOWN, 0, isCut));
        } else if (!told.isEmpty()) {
          boolean isMeasured = one.answer() != null && other.answer() != null;
          long nanos = isMeasured ? told.stream().mapToLong(Link::roundTripNanos).min().orElseThrow() : 0;
          links.add(new MemberLink(one, other, State.UP, nanos, told.stream().allMatch(Link::isSettled)));
        }
      }
    }
    return links;
  }

  private static Stream<Link> told(ExaminedMember from, ExaminedMember to) {
    return from.network().links().stream().filter(link -> link.to() == to.id());
  }

  /// A member that has just started or come back is not cut from the others, although their links to it have long been
  /// down. So each end must have had a working link with some member meanwhile, in either direction.
  private static boolean isCut(ExaminedMember from, ExaminedMember to, List<ExaminedMember> members) {
    return to.isReachable()
        && told(from, to).anyMatch(link -> !link.isUp() && link.isSettled())
        && hasWorkingLink(to, members)
        && hasWorkingLink(from, members);
  }

  private static boolean hasWorkingLink(ExaminedMember member, List<ExaminedMember> members) {
    return members.stream()
        .flatMap(other -> Stream.concat(told(other, member), told(member, other)))
        .anyMatch(link -> link.isUp() && link.isSettled());
  }

  List<ExaminedMember> ends() {
    return List.of(one, other);
  }

  boolean touches(long memberId) {
    return one.id() == memberId || other.id() == memberId;
  }

  boolean isBetweenVoters() {
    return !one.isLearner() && !other.isLearner();
  }

  /// For the middle of a sentence.
  String label() {
    return "members " + one.label() + " and " + other.label();
  }
}
