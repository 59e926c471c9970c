package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Finding.Harm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// One play, judged in both directions. [Frequencies] sums up the plays.
///
/// @param worse the harms that only the server had
/// @param better the harms that only etcd had
/// @param onEtcd etcd's losses, errors and outages, whether the server had them or not
record Comparison(List<Finding> worse, List<Finding> better, List<Finding> onEtcd) {
  /// A TTL is reported in whole seconds, and a member takes time to exit.
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(2);

  /// @param mustKeepLimit whether the server promises to stay within its memory, which etcd does not
  static Comparison of(Scenario scenario, Outcome etcd, Outcome here, boolean mustKeepLimit) {
    List<Finding> worse = findings(scenario, etcd, here);
    if (here.pressure() != null) {
      worse.addAll(PressureJudge.ofProcesses(scenario.setting(), here.pressure(), mustKeepLimit));
    }
    return new Comparison(worse, findings(scenario, here, etcd), new Judge(scenario).harmsOf(etcd.observations()));
  }

  private static List<Finding> findings(Scenario scenario, Outcome reference, Outcome subject) {
    List<Finding> findings = new ArrayList<>();
    findings.addAll(new Judge(scenario).compare(reference.observations(), subject.observations()));
    findings.addAll(Judge.moreLosses(reference.observations(), subject.observations()));
    findings.addAll(LatencyJudge.compare(scenario, reference.latencies(), subject.latencies()));
    Duration expected = reference.leaseTime();
    Duration observed = subject.leaseTime();
    if (expected != null && observed != null && expected.minus(observed).compareTo(LEASE_MARGIN) > 0) {
      String detail =
          "%d s are left after the leader's exit, on etcd %d s".formatted(observed.toSeconds(), expected.toSeconds());
      findings.add(new Finding(new Activity(null, 0, Activity.Kind.LEASE), Harm.EARLIER_EXPIRY, detail));
    }
    if (reference.pressure() != null) {
      findings.addAll(
          new PressureJudge(scenario, reference.pressure()).ofCrowd(Objects.requireNonNull(subject.pressure())));
    }
    return findings;
  }
}
