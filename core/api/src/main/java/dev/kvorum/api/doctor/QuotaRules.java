package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.QuotaFacts.Quota;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Prefixes near their quota, and members that do not enforce the same quotas.
final class QuotaRules {
  private static final int NEAR_PERCENT = 80;

  private QuotaRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    Map<String, Quota> fullest = new TreeMap<>();
    for (ExaminedMember member : cluster.answering()) {
      QuotaFacts facts = member.facts().quotas();
      facts.visible().forEach(quota -> fullest.merge(quota.prefix(), quota, QuotaRules::worse));
      if (!facts.fileError().isEmpty()) {
        findings.add(invalidFile(member, facts.fileError()));
      }
    }
    for (Quota quota : fullest.values()) {
      if (quota.percent() >= NEAR_PERCENT) {
        findings.add(near(cluster, quota));
      }
    }
    compare(cluster, findings);
  }

  private static Quota worse(Quota one, Quota other) {
    if (one.isRefusing() != other.isRefusing()) {
      return one.isRefusing() ? one : other;
    }
    return one.percent() >= other.percent() ? one : other;
  }

  private static Finding near(ClusterFacts cluster, Quota quota) {
    boolean isHistory = quota.countsHistory() && !quota.isNearerInKeys();
    String amounts =
        quota.isNearerInKeys()
            ? Figures.count(quota.keys(), "key", "keys") + " of " + Figures.count(quota.keysMax(), "key", "keys")
            : Figures.bytes(quota.bytes()) + " of " + Figures.bytes(quota.bytesMax());
    String effect = quota.isRefusing() ? " Writes fail with \"quota exceeded\"." : "";
    boolean isTypable = !quota.prefix().isEmpty() && !quota.prefix().contains("\\");
    return new Finding(
        Problem.PREFIX_QUOTA_NEAR, quota.isRefusing(), 0,
        "The prefix \"" + quota.prefix() + "\" takes " + quota.percent() + "% of its quota: " + amounts
            + (isHistory ? ", history included." : ".") + (quota.isWarnOnly() ? " The quota only warns." : effect),
        (isHistory ? "Compact the history" : "Delete keys") + ", or raise the limit in the quota file of every member."
            + " The command shows what fills the prefix.",
        cluster.etcdctl(isTypable ? "du -- " + Step.quote(quota.prefix()) : "du"));
  }

  private static Finding invalidFile(ExaminedMember member, String error) {
    return new Finding(
        Problem.QUOTA_FILE_INVALID, false, member.id(),
        "Member " + member.label() + " cannot reload its quotas, and keeps the old ones: " + error,
        "Correct the file before the member restarts, because it would not start. On the member's machine, the command"
            + " checks the file.",
        Step.shell("etcd --quota-file=FILE --print-config >/dev/null"));
  }

  /// A member that runs but tells no facts is etcd or an older Kvorum, and has no quotas.
  private static void compare(ClusterFacts cluster, List<Finding> findings) {
    Map<String, List<ExaminedMember>> groups = new LinkedHashMap<>();
    for (ExaminedMember member : cluster.members()) {
      if (member.isReachable()) {
        String settings = member.isUnexamined() ? "" : member.facts().quotas().settings();
        groups.computeIfAbsent(settings, first -> new ArrayList<>()).add(member);
      }
    }
    if (groups.size() < 2) {
      return;
    }
    ExaminedMember limited = groups.entrySet().stream()
        .filter(group -> !group.getKey().isEmpty()).findFirst().orElseThrow().getValue().get(0);
    List<ExaminedMember> unlimited = groups.remove("");
    List<String> sets = groups.values().stream().map(ExaminedMember::labels).toList();
    String message = "The members have different quotas by prefix.";
    if (sets.size() > 1) {
      message += " Each of these groups has its own: (" + String.join("), (", sets) + ").";
    }
    if (unlimited != null) {
      message += " No quota limits the writes through " + ExaminedMember.labels(unlimited) + ".";
    }
    findings.add(
        new Finding(
            Problem.QUOTAS_DIFFER, false, 0, message,
            "A member checks only the writes of its own clients. Give every member the same --quota-file, and upgrade"
                + " members that run etcd or an older Kvorum. The command shows the quotas of " + limited.label() + ".",
            limited.etcdctl("du --depth 0")));
  }
}
