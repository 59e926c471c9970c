package dev.kvorum.api.doctor;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// All that the rules judge.
///
/// @param members not empty
/// @param noSpaceIds the members that have raised the `NOSPACE` alarm
/// @param historyBytes of the keys and values that a compaction removes, or [#UNKNOWN]
/// @param nowMillis since 1970
public record ClusterFacts(
    List<ExaminedMember> members, Set<Long> noSpaceIds, boolean hasCorruptAlarm, long historyBytes, long nowMillis) {
  public static final long UNKNOWN = -1;

  /// The members that have told their facts.
  List<ExaminedMember> answering() {
    return members.stream().filter(member -> member.answer() != null).toList();
  }

  List<ExaminedMember> voters() {
    return members.stream().filter(member -> !member.isLearner()).toList();
  }

  int quorum() {
    return voters().size() / 2 + 1;
  }

  int reachableVoters() {
    return (int) voters().stream().filter(ExaminedMember::isReachable).count();
  }

  /// Negative without a quorum. A damaged member still votes, but is no reserve.
  public int failuresTolerated() {
    int healthy = (int) voters().stream().filter(ExaminedMember::isHealthy).count();
    return Math.min(reachableVoters() - quorum(), Math.max(0, Math.min(healthy - quorum(), failuresDespiteCuts())));
  }

  /// A leader needs links to a quorum. After `n` failures, one of the `n + 1` voters with the fewest cut links is left,
  /// and has lost at most `n` more links.
  private int failuresDespiteCuts() {
    List<MemberLink> cuts = cutLinks().stream().filter(MemberLink::isBetweenVoters).toList();
    long[] cutCounts =
        voters().stream()
            .filter(ExaminedMember::isReachable)
            .mapToLong(voter -> cuts.stream().filter(link -> link.touches(voter.id())).count())
            .sorted()
            .toArray();
    int failures = 0;
    while (failures < cutCounts.length && cutCounts.length - cutCounts[failures] - failures >= quorum()) {
      failures++;
    }
    return failures - 1;
  }

  List<MemberLink> cutLinks() {
    return MemberLink.among(members).stream().filter(link -> link.state() == MemberLink.State.CUT).toList();
  }

  /// The leader of the newest term that has one, or 0.
  public long leaderId() {
    return answering().stream()
        .map(member -> member.facts().raft())
        .filter(raft -> raft.leaderId() != 0)
        .max(Comparator.comparingLong(MemberFacts.Raft::term))
        .map(MemberFacts.Raft::leaderId)
        .orElse(0L);
  }

  /// The committed entries that a member has yet to apply.
  public long lagEntries(MemberFacts facts) {
    long committed = answering().stream().mapToLong(member -> member.facts().raft().commitIndex()).max().orElse(0);
    return Math.max(0, committed - facts.raft().appliedIndex());
  }

  /// Judged by time, because a busy cluster commits thousands of entries between the answers of two members.
  boolean isBehind(ExaminedMember member) {
    long applied = member.facts().raft().appliedIndex();
    return answering().stream().anyMatch(other -> other.facts().raft().settledIndex() > applied);
  }

  /// The member that is most likely to serve a command.
  ExaminedMember best() {
    long leader = leaderId();
    return Collections.max(
        members,
        Comparator.comparing(ExaminedMember::isHealthy)
            .thenComparing(member -> !member.isLearner())
            .thenComparing(member -> member.answer() != null)
            .thenComparing(member -> member.id() == leader));
  }

  /// Whether all members that run take part in `etcdctl cluster`.
  boolean allowsCommands() {
    return members.stream()
        .filter(ExaminedMember::isReachable)
        .allMatch(member -> member.answer() != null && member.facts().allowsCommands());
  }

  /// Whether `etcdctl cluster recover` would find a survivor to continue from.
  boolean canRecover() {
    return allowsCommands() && members.stream().anyMatch(ExaminedMember::isHealthy);
  }

  /// A command that any voter can serve.
  Step etcdctl(String words) {
    Step step = best().etcdctl(words);
    return new Step(0, step.endpoint(), step.words());
  }

  Step statusOfAll() {
    return atAll("endpoint status -w table");
  }

  /// Lists the URLs, because `--cluster` needs a leader.
  Step atAll(String words) {
    String urls = members.stream().flatMap(each -> each.clientUrls().stream()).collect(Collectors.joining(","));
    return urls.isEmpty() ? etcdctl(words) : new Step(Step.AS_LISTED, urls, words);
  }
}
