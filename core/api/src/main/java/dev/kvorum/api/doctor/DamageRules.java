package dev.kvorum.api.doctor;

import java.util.List;

/// Damaged members and the `CORRUPT` alarm. No command here changes the cluster.
final class DamageRules {
  private DamageRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    if (cluster.hasCorruptAlarm()) {
      findings.add(
          new Finding(
              Problem.CORRUPT_ALARM, true, 0,
              "The CORRUPT alarm is active: members hold different data, and the cluster refuses writes.",
              "Compare the hashes, and replace the member that differs from the majority. Only then disarm the alarm.",
              cluster.etcdctl("endpoint hashkv --cluster -w table")));
    }
    ExaminedMember best = cluster.best();
    boolean hasCopy = best.isHealthy() && !best.isLearner();
    for (ExaminedMember member : cluster.answering()) {
      if (member.facts().isDamaged()) {
        findings.add(
            new Finding(
                Problem.MEMBER_DAMAGED, true, member.id(),
                "The data of member " + member.label() + " is damaged or deleted. The member's log names the file.",
                hasCopy
                    ? "Save a snapshot of a healthy member. Then replace the damaged member, unless self-healing does."
                    : "No healthy voter answers. Start one if there is one. Otherwise copy the data directory and"
                        + " restore a backup, which loses the writes after that backup.",
                hasCopy ? best.saveSnapshot() : cluster.statusOfAll()));
      }
    }
  }
}
