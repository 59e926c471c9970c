package dev.kvorum.embed.member;

import dev.kvorum.member.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What the members in this process know about their leader and their majority. Thread-safe.
record Quorum(List<HostedMember> members) {
  /// The running members that are neither paused nor cut off.
  List<Member> connected() {
    return members.stream()
        .filter(HostedMember::isConnected)
        .map(HostedMember::member)
        .filter(Objects::nonNull)
        .toList();
  }

  /// Whether the connected members can elect a leader. Members in other processes are taken to be up.
  boolean isPossible() {
    return connected().stream()
        .anyMatch(
            member ->
                members.getFirst().plan().hasRemotePeers() || hasMajority(member, HostedMember::isConnected));
  }

  /// Whether most of the voters that `member` knows are in this process and `count`.
  boolean hasMajority(Member member, Predicate<HostedMember> count) {
    return member.membership().isQuorum(id -> members.stream().filter(count).anyMatch(hosted -> hosted.id() == id));
  }

  /// The connected leader of the newest term, or null.
  @Nullable HostedMember leader() {
    HostedMember leader = null;
    long newestTerm = -1;
    for (HostedMember hosted : members) {
      Member member = hosted.member();
      if (member != null && hosted.isConnected() && member.isLeader() && member.raftTerm() > newestTerm) {
        leader = hosted;
        newestTerm = member.raftTerm();
      }
    }
    return leader;
  }

  /// Whether each connected member has replayed its log, and so knows the membership.
  boolean hasReplayed() {
    return connected().stream().allMatch(member -> member.appliedIndex() >= member.committedIndex());
  }

  /// Saves a cluster without a leader the wait for an election timeout.
  void campaignIfLeaderless() {
    if (leader() == null) {
      connected().stream()
          .max(Comparator.comparingLong(Member::committedIndex))
          .ifPresent(Member::campaignIfLeaderless);
    }
  }
}
