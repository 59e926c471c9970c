package dev.kvorum.api.doctor;

import java.util.List;

/// A setting whose changed files cannot be used, so that the member keeps their earlier content.
///
/// @param setting the flag, without its dashes
/// @param error empty if it is secret
public record FailedReload(String setting, String error) {
  static void check(ClusterFacts cluster, List<Finding> findings) {
    for (ExaminedMember member : cluster.answering()) {
      member.facts().failedReloads().forEach(reload -> findings.add(reload.finding(member)));
    }
  }

  /// An old revocation list or identity file still admits those whom the operator has locked out.
  private Finding finding(ExaminedMember member) {
    boolean admits = setting.endsWith("crl-file") || setting.equals("auth-identity-file");
    return new Finding(
        Problem.RELOAD_FAILED, admits, member.id(),
        "Member " + member.label() + " cannot reload " + setting + ", and keeps the old content"
            + (error.isEmpty() ? "." : ": " + error),
        (admits ? "Access that the new content revokes is still granted. " : "")
            + "Correct it before the member restarts. On the member's machine, the command shows the failures.",
        Step.shell("journalctl -u etcd --grep 'cannot be used'"));
  }
}
