package dev.kvorum.api.doctor;

import java.util.List;

/// Damaged members, members that differ, and the `CORRUPT` alarm. No command here changes the cluster.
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
    List<ExaminedMember> damaged = cluster.answering().stream().filter(member -> member.facts().isDamaged()).toList();
    damaged.forEach(member -> findings.add(damaged(cluster, member)));
    List<ExaminedMember> witnesses =
        cluster.answering().stream().filter(member -> member.facts().events().hasMismatch()).toList();
    if (!witnesses.isEmpty() && damaged.isEmpty() && !cluster.hasCorruptAlarm()) {
      findings.add(
          new Finding(
              Problem.MEMBERS_DIFFER, true, 0,
              "Members hold different data. The logs of these members name the keys: "
                  + ExaminedMember.labels(witnesses) + ".",
              "Compare the hashes at one revision, and replace the member that differs from the majority. Without a"
                  + " majority, restore the whole cluster"
                  + (cluster.allowsCommands() ? " with `etcdctl cluster restore`." : " with `etcdutl`."),
              cluster.etcdctl("endpoint hashkv --cluster -w table")));
    }
  }

  private static Finding damaged(ClusterFacts cluster, ExaminedMember member) {
    ExaminedMember best = cluster.best();
    String advice;
    Step step = cluster.statusOfAll();
    if (cluster.members().size() == 1) {
      advice = "It is the only member. Do not stop it before you have read the advice in its log: the field \"next\""
          + " of the lines with \"healing-step\".";
    } else if (best.isHealthy() && !best.isLearner()) {
      advice = "Save a snapshot of a healthy member. Then replace the damaged member, unless self-healing does.";
      step = best.saveSnapshot();
    } else if (cluster.canRecover()) {
      advice = "No healthy voter answers. Start one if there is one. Otherwise stop the damaged voters, keep their data"
          + " directories, and run `etcdctl cluster recover`, which can continue from " + best.label() + ".";
    } else {
      advice = "No healthy voter answers. Start one if there is one. Otherwise copy the data directory and restore a"
          + " backup, which loses the writes after that backup.";
    }
    return new Finding(
        Problem.MEMBER_DAMAGED, true, member.id(),
        "The data of member " + member.label() + " is damaged or deleted. The member's log names the file.", advice,
        step);
  }
}
