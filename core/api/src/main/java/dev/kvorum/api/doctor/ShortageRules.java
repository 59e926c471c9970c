package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.MemberFacts.Shortages;
import java.util.List;

/// Members that lack memory, disk space or the optimizing compiler.
final class ShortageRules {
  /// At this rate, a member that has only C1 takes about a third of a processor.
  private static final long BUSY_REQUESTS_PER_SECOND = 10_000;

  private static final int KEYS_NEAR_LIMIT_PERCENT = 80;

  private ShortageRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    for (ExaminedMember member : cluster.answering()) {
      Shortages shortages = member.facts().shortages();
      if (shortages.isDiskFull()) {
        findings.add(diskFull(member));
      }
      if (shortages.areKeysAtLimit()) {
        findings.add(keysAtLimit(cluster, member));
      } else if (shortages.memoryRefusals() > 0) {
        findings.add(refusals(member, shortages.memoryRefusals()));
      } else if (shortages.keyMemoryPercent() >= KEYS_NEAR_LIMIT_PERCENT) {
        findings.add(keysNearLimit(cluster, member, shortages.keyMemoryPercent()));
      }
      if (shortages.requestsPerSecondWithoutC2() >= BUSY_REQUESTS_PER_SECOND) {
        findings.add(busyWithoutC2(member, shortages.requestsPerSecondWithoutC2()));
      }
    }
  }

  private static Finding diskFull(ExaminedMember member) {
    return new Finding(
        Problem.DISK_FULL, false, member.id(),
        "The disk of member " + member.label() + " has less than " + Figures.bytes(Shortages.FREE_BYTES_MIN)
            + " free. The member exits when a write fails.",
        "Enlarge the file system of its data directory or WAL, or delete other files there. On the member's machine,"
            + " the command shows the free space.",
        Step.shell("df -h"));
  }

  private static Finding keysAtLimit(ClusterFacts cluster, ExaminedMember member) {
    return new Finding(
        Problem.LOW_MEMORY, true, member.id(),
        "Keys and leases fill their memory in member " + member.label() + ". Puts fail with \"too many requests\".",
        "Raise the memory limit and restart the member. Or delete keys, compact, put one small key and compact again."
            + " The command shows the prefixes.",
        cluster.etcdctl("du"));
  }

  private static Finding keysNearLimit(ClusterFacts cluster, ExaminedMember member, int percent) {
    return new Finding(
        Problem.LOW_MEMORY, false, member.id(),
        "Keys, their history and leases take " + percent + "% of their memory in member " + member.label()
            + ". At 100%, puts fail.",
        "Compact, or raise the memory limit and restart the member. The command shows the prefixes.",
        cluster.etcdctl("du"));
  }

  private static Finding refusals(ExaminedMember member, long count) {
    return new Finding(
        Problem.LOW_MEMORY, false, member.id(),
        "Member " + member.label() + " had no memory for " + Figures.count(count, "request", "requests")
            + " in the last " + Figures.time(Shortages.REFUSAL_SECONDS) + ". Clients get \"too many requests\".",
        "Raise the memory limit and restart the member, or send fewer large requests at once. The command shows who"
            + " sends the most.",
        member.etcdctl("top"));
  }

  private static Finding busyWithoutC2(ExaminedMember member, long perSecond) {
    return new Finding(
        Problem.BUSY_WITHOUT_C2, false, member.id(),
        "Member " + member.label() + " has served " + Figures.count(perSecond, "request", "requests")
            + " per second for a minute, without the JVM's optimizing compiler.",
        "If this load is usual, restart the member with KVORUM_COMPILER=c2. It then needs less CPU time under heavy"
            + " load, and more under light load. KVORUM_COMPILER=c1 keeps the present compiler, and ends this finding."
            + " The command shows who sends the most.",
        member.etcdctl("top"));
  }
}
