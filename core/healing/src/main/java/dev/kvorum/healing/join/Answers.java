package dev.kvorum.healing.join;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the other members have answered to one round of a starting member's questions.
///
/// @param atOwnUrl null if this member's own peer URL gave no answer
public record Answers(List<Answer> others, @Nullable MemberStatus atOwnUrl) {
  /// @param status the default instance after a failure
  public record Answer(List<String> urls, MemberStatus status, @Nullable EtcdException failure) {
    public boolean isEtcd() {
      return failure != null && failure.code() == GrpcCode.UNIMPLEMENTED;
    }

    /// Whether the member is no etcd, although its calls are refused like those of etcd.
    boolean isBehindProxy() {
      return failure != null && PeerMethods.isNotForwarded(failure);
    }

    /// Whether this is the address of one of `members`.
    public boolean isOf(List<ClusterMember> members) {
      return Statuses.memberAt(members, urls) != null;
    }

    String describe() {
      return String.join(",", urls) + " " + (failure == null ? state() : "does not answer (" + failure.text() + ")");
    }

    private String state() {
      if (status.getIsReadReplica()) {
        return status.getClusterId() == 0
            ? "is a read replica, which founds no cluster"
            : "is a read replica with data of cluster " + MemberIds.toHex(status.getClusterId());
      }
      return switch (status.getPhase()) {
        case CANDIDATE -> status.getIsDamaged() ? "has damaged or replaced data" : "has no data";
        case CHECKING, RUNNING -> "belongs to cluster " + MemberIds.toHex(status.getClusterId());
        case OPENING, UNRECOGNIZED -> "is starting";
      };
    }
  }

  public Stream<MemberStatus> statuses() {
    return others.stream().map(Answer::status);
  }

  /// The default instance if there was no answer.
  MemberStatus at(List<String> urls) {
    Answer answer = find(other -> !Collections.disjoint(other.urls(), urls));
    return answer == null ? MemberStatus.getDefaultInstance() : answer.status();
  }

  public @Nullable Answer find(Predicate<Answer> condition) {
    return others.stream().filter(condition).findFirst().orElse(null);
  }

  /// The answer of one of `members` that runs etcd, or null. A list can also hold addresses of former members.
  @Nullable Answer etcdAmong(List<ClusterMember> members) {
    return find(answer -> answer.isEtcd() && answer.isOf(members));
  }

  /// Without the read replicas, except for one at the URL of a voter among `members`.
  Answers withoutReadReplicas(List<ClusterMember> members) {
    List<ClusterMember> voters = members.stream().filter(member -> !member.isLearner()).toList();
    return without(answer -> answer.status().getIsReadReplica() && !answer.isOf(voters));
  }

  public Answers without(Predicate<Answer> condition) {
    return new Answers(others.stream().filter(condition.negate()).toList(), atOwnUrl);
  }

  Set<Long> clusterIds() {
    return statuses().map(MemberStatus::getClusterId).filter(id -> id != 0).collect(Collectors.toSet());
  }

  String describe() {
    return others.isEmpty()
        ? "no other member is listed"
        : others.stream().map(Answer::describe).collect(Collectors.joining("; "));
  }
}
