package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.MemberFacts.Syncs;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Slow disks, and members that are behind.
final class SpeedRules {
  private static final long CRITICAL_MEAN_NANOS = 500_000_000;
  private static final int STALLS_MIN = 5;

  private SpeedRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    for (ExaminedMember member : cluster.answering()) {
      if (hasSlowDisk(member)) {
        findings.add(slowDisk(cluster, member));
      }
      if (cluster.isBehind(member) && member.isHealthy()) {
        findings.add(behind(cluster, member));
      }
    }
  }

  private static boolean hasSlowDisk(ExaminedMember member) {
    Syncs syncs = member.facts().syncs();
    return stalls(syncs) || (syncs.slow() >= Syncs.COUNT_MIN && syncs.slow() > syncs.count() / 2);
  }

  private static boolean stalls(Syncs syncs) {
    return syncs.stalled() >= STALLS_MIN && syncs.stalled() > syncs.count() / 100;
  }

  private static Finding slowDisk(ClusterFacts cluster, ExaminedMember member) {
    Syncs syncs = member.facts().syncs();
    boolean isCritical = syncs.meanNanos() >= CRITICAL_MEAN_NANOS;
    String message =
        String.format(
            Locale.ROOT,
            "The disk of member %s is slow: in the last %s, %,d of %,d WAL syncs took over %d ms. The mean is %d ms.",
            member.label(), Figures.time(syncs.seconds()), stalls(syncs) ? syncs.stalled() : syncs.slow(),
            syncs.count(), stalls(syncs) ? Syncs.STALLED_MILLIS : Syncs.SLOW_MILLIS, syncs.meanNanos() / 1_000_000);
    String advice =
        DelayRules.heavyWritesNotice(cluster)
            + "Move other programs off the disk. Or stop the member, move the files of member/wal to a faster disk, and"
            + " start it with --wal-dir. ";
    Optional<ExaminedMember> faster =
        cluster.answering().stream()
            .filter(other -> other.isHealthy() && !other.isLearner() && !hasSlowDisk(other) && !cluster.isBehind(other))
            .min(Comparator.comparingLong(other -> other.facts().syncs().meanNanos()));
    if (member.id() == cluster.leaderId() && faster.isPresent()) {
      return new Finding(
          Problem.SLOW_DISK, isCritical, member.id(), message,
          advice + "Until then, make member " + faster.get().label() + " the leader.",
          member.etcdctl("move-leader " + faster.get().hexId()));
    }
    return new Finding(
        Problem.SLOW_DISK, isCritical, member.id(), message,
        advice + "On the member's machine, the command shows the load of each disk.", Step.shell("iostat -dx 1 5"));
  }

  private static Finding behind(ClusterFacts cluster, ExaminedMember member) {
    return new Finding(
        Problem.MEMBER_BEHIND, false, member.id(),
        "Member " + member.label() + " is " + Figures.count(cluster.lagEntries(member.facts()), "entry", "entries")
            + " and more than " + MemberFacts.Raft.SETTLE_SECONDS + " seconds behind.",
        DelayRules.heavyWritesNotice(cluster)
            + "Repeat the command to see whether the applied index catches up. If not, check the member's disk,"
            + " processor and network. Restart no other member meanwhile.",
        cluster.statusOfAll());
  }
}
