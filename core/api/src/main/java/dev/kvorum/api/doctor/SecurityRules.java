package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.SecurityFacts.FailedReload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/// Files that a member cannot reload, and members that differ in whom they let in.
final class SecurityRules {
  private SecurityRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    for (ExaminedMember member : cluster.answering()) {
      member.facts().security().failedReloads().forEach(reload -> findings.add(failedReload(member, reload)));
    }
    compareIdentities(cluster, findings);
  }

  /// An old revocation list or identity file still admits those whom the operator has locked out.
  private static Finding failedReload(ExaminedMember member, FailedReload reload) {
    String setting = reload.setting();
    boolean admits = setting.endsWith("crl-file") || setting.equals("auth-identity-file");
    String advice =
        setting.equals(SecurityFacts.ISSUER_KEYS)
            ? "Tokens of new keys are refused. Repair the issuer or the file of keys, because a restart loses the old"
                + " keys. A valid keys-file outlasts a restart."
            : (admits ? "Access that the new content revokes is still granted. " : "")
                + "Correct the file before the member restarts, because it would not start.";
    return new Finding(
        Problem.RELOAD_FAILED, admits, member.id(),
        "Member " + member.label() + " cannot reload " + setting + ", and keeps the old content"
            + (reload.error().isEmpty() ? "." : ": " + reload.error()),
        advice + " On the member's machine, the command shows the failures.",
        Step.shell("journalctl -u etcd --grep 'cannot be used'"));
  }

  /// A member that runs but tells no facts is etcd or an older Kvorum, and has no identity file.
  private static void compareIdentities(ClusterFacts cluster, List<Finding> findings) {
    Map<Integer, List<ExaminedMember>> groups = new LinkedHashMap<>();
    for (ExaminedMember member : cluster.members()) {
      if (member.isReachable()) {
        int hash = member.answer() == null ? 0 : member.facts().security().identitiesHash();
        groups.computeIfAbsent(hash, none -> new ArrayList<>()).add(member);
      }
    }
    if (groups.size() > 1) {
      StringJoiner all = new StringJoiner("; ", "The members have different identity files: ", ".");
      groups.forEach((hash, members) -> all.add(ExaminedMember.labels(members) + (hash == 0 ? " (none)" : "")));
      findings.add(
          new Finding(
              Problem.IDENTITIES_DIFFER, false, 0, all.toString(),
              "A login with a token or a certificate's URI can succeed at one member and fail at another. Give every"
                  + " member the same --auth-identity-file. On each machine, the command checks the file.",
              Step.shell("etcd --auth-identity-file=FILE --print-config >/dev/null")));
    }
  }
}
