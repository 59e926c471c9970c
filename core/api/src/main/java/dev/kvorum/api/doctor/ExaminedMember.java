package dev.kvorum.api.doctor;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An entry of the member list, and what is known about the member.
///
/// @param name empty if the member has never started
/// @param isReadReplica false if the member has not told
/// @param answer null if the member is down, or runs but has told no facts
public record ExaminedMember(
    long id, String name, List<String> clientUrls, boolean isLearner, boolean isReadReplica, boolean isReachable,
    @Nullable MemberFacts answer) {

  /// Only for a member with an answer.
  MemberFacts facts() {
    return Objects.requireNonNull(answer);
  }

  NetworkFacts network() {
    return answer == null ? NetworkFacts.NONE : answer.network();
  }

  boolean isHealthy() {
    return isReachable && (answer == null || !answer.isDamaged());
  }

  /// The member runs, but has told no facts.
  public boolean isUnexamined() {
    return isReachable && answer == null;
  }

  /// Separated by commas.
  public static String labels(List<ExaminedMember> members) {
    return String.join(", ", members.stream().map(ExaminedMember::label).toList());
  }

  String hexId() {
    return Long.toHexString(id);
  }

  /// The name or the ID, for messages.
  public String label() {
    return name.isEmpty() ? hexId() : name;
  }

  Step etcdctl(String words) {
    return clientUrls.isEmpty() ? Step.shell("etcdctl " + words) : new Step(id, clientUrls.get(0), words);
  }

  Step saveSnapshot() {
    return etcdctl("snapshot save \"etcd-$(date +%Y%m%dT%H%M%S).db\"");
  }
}
