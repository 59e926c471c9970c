package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Conversions to and from [MemberStatus].
public final class Statuses {
  private Statuses() {}

  public static MemberStatus.Builder of(MemberConfig config, StartState state) {
    return of(config, Objects.requireNonNull(state.phase()));
  }

  static MemberStatus.Builder of(MemberConfig config, MemberStatus.Phase phase) {
    return MemberStatus.newBuilder()
        .setPhase(phase)
        .setTokenHash(config.cluster().tokenHash())
        .setJoinsAutomatically(config.healing().autoJoin() && !config.cluster().isReadReplica())
        .setIsReadReplica(config.cluster().isReadReplica())
        .setLearnersMax(config.cluster().learnersMax());
  }

  public static ListedMember listed(ClusterMember member) {
    return ListedMember.newBuilder()
        .setId(member.id())
        .setName(member.name())
        .addAllPeerUrls(member.peerUrlsOrNone())
        .addAllClientUrls(member.clientUrls())
        .setIsLearner(member.isLearner())
        .build();
  }

  public static List<ClusterMember> members(MemberStatus status) {
    return status.getMembersList().stream().map(Statuses::member).toList();
  }

  public static ClusterMember member(ListedMember listed) {
    return new ClusterMember(
        listed.getId(), listed.getPeerUrlsList(), listed.getIsLearner(), listed.getName(), listed.getClientUrlsList());
  }

  /// Whether the running member with `status` has a member at one of `peerUrls`.
  static boolean lists(MemberStatus status, List<String> peerUrls) {
    return memberAt(members(status), peerUrls) != null;
  }

  /// The same for a member in any phase. True if it does not tell its members.
  static boolean mayList(MemberStatus status, List<String> peerUrls) {
    List<String> stored = status.getStoredPeerUrlsList();
    return status.getMembersCount() > 0
        ? lists(status, peerUrls)
        : stored.isEmpty() || !Collections.disjoint(stored, peerUrls);
  }

  /// The member that has one of `peerUrls`, or null.
  public static @Nullable ClusterMember memberAt(List<ClusterMember> members, List<String> peerUrls) {
    return members.stream()
        .filter(member -> !Collections.disjoint(member.peerUrlsOrNone(), peerUrls))
        .findFirst()
        .orElse(null);
  }
}
