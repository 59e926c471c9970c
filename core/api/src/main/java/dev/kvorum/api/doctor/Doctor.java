package dev.kvorum.api.doctor;

import java.util.ArrayList;
import java.util.List;

/// Applies all rules. `docs/operating/doctor.md` lists their thresholds.
public final class Doctor {
  private Doctor() {}

  /// The worst finding comes first.
  public static List<Finding> examine(ClusterFacts cluster) {
    List<Finding> findings = new ArrayList<>();
    QuorumRules.check(cluster, findings);
    NetworkRules.check(cluster, findings);
    DamageRules.check(cluster, findings);
    SpaceRules.check(cluster, findings);
    QuotaRules.check(cluster, findings);
    ShortageRules.check(cluster, findings);
    SpeedRules.check(cluster, findings);
    DelayRules.check(cluster, findings);
    CertificateRules.check(cluster, findings);
    SecurityRules.check(cluster, findings);
    BackupRules.check(cluster, findings);
    RecoveryRules.check(cluster, findings);
    findings.sort(Finding.WORST_FIRST);
    return findings;
  }

  /// For members that run, but have told no facts.
  public static String uncheckedSentence(List<ExaminedMember> members) {
    return "Members with etcd or an older Kvorum (" + ExaminedMember.labels(members)
        + ") are examined only by an etcdctl doctor that reaches their client URLs.";
  }
}
