package dev.kvorum.member.bootstrap;

import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.Collections;
import java.util.List;

/// Whether a data directory was put on the wrong machine. Names and URLs can change, so that takes both.
public final class Ownership {
  private Ownership() {}

  /// Whether `members` has the configured name and a configured peer URL under another ID than `memberId`.
  public static boolean isOfOtherMember(MemberConfig config, long memberId, List<ClusterMember> members) {
    return members.stream().anyMatch(member -> member.id() == memberId)
        && members.stream()
            .anyMatch(member -> member.id() != memberId && member.name().equals(config.name()) && isAt(config, member));
  }

  public static boolean isAt(MemberConfig config, ClusterMember member) {
    return !Collections.disjoint(member.peerUrlsOrNone(), config.advertised().peer());
  }

  public static String describe(MemberConfig config, long memberId, List<ClusterMember> members) {
    String owner =
        members.stream()
            .filter(member -> member.id() == memberId)
            .map(ClusterMember::describe)
            .findAny()
            .orElse("member " + MemberIds.toHex(memberId));
    return "the data directory " + config.dataDir() + " belongs to another member: to " + owner + ", not to "
        + config.name();
  }
}
