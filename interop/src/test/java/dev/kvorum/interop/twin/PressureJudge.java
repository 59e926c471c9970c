package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import dev.kvorum.interop.twin.Pressure.Patience;
import dev.kvorum.interop.twin.PressureOutcome.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Where etcd serves a crowd within the memory limit, the server must serve it, too. In any case the server must stay
/// alive and within the limit. It does no I/O.
record PressureJudge(Scenario scenario, PressureOutcome etcd) {
  /// The crowd's slowest request is a single sample, so its margin is wider than that of the applications.
  private static final Duration TIME_MARGIN = Duration.ofSeconds(1);

  /// What is wrong whatever etcd does.
  static List<Finding> ofProcesses(Setting setting, PressureOutcome here, boolean mustKeepLimit) {
    List<Finding> findings = new ArrayList<>();
    for (int member = 0; member < here.peakBytes().size(); member++) {
      Activity process = new Activity(null, member, Kind.PROCESS);
      if (here.unresponsive().contains(member)) {
        findings.add(new Finding(process, Harm.LOST, "it does not serve after the load"));
      }
      long peakBytes = here.peakBytes().get(member);
      if (mustKeepLimit && !setting.allows(peakBytes)) {
        findings.add(new Finding(process, Harm.ABOVE_MEMORY, (peakBytes >> 20) + " MiB"));
      }
    }
    return findings;
  }

  boolean fitsEtcd() {
    return ofProcesses(scenario.setting(), etcd, true).isEmpty();
  }

  List<Finding> ofCrowd(PressureOutcome here) {
    Pressure pressure = Objects.requireNonNull(scenario.pressure());
    List<Finding> findings = new ArrayList<>();
    // If clients give up on etcd, an error is no worse.
    if (fitsEtcd() && etcd.requests().abandoned() == 0 && failsMore(etcd.requests(), here.requests())) {
      findings.add(finding(Kind.CROWD_REQUEST, Harm.ERROR, here.requests() + ", on etcd " + etcd.requests()));
    }
    if (fitsEtcd() && failsMore(etcd.watches(), here.watches())) {
      findings.add(finding(Kind.CROWD_WATCH, Harm.LOST, here.watches() + ", on etcd " + etcd.watches()));
    }
    // Beside slow clients, the requests are those of a well-behaved client, which no memory limit may delay.
    boolean isTimed =
        scenario.fault() == Fault.NONE
            && pressure.requests().patience() == Patience.PATIENT
            && etcd.requests().failed() == 0
            && (fitsEtcd() || pressure.slow().count() > 0);
    Duration own = here.requests().slowest();
    Duration twin = etcd.requests().slowest();
    if (isTimed && LatencyJudge.isClearlyLonger(own, twin, TIME_MARGIN)) {
      String detail = "up to %d ms, on etcd %d ms".formatted(own.toMillis(), twin.toMillis());
      findings.add(finding(Kind.CROWD_REQUEST, Harm.SLOWER, detail));
    }
    return findings;
  }

  /// One failure counts if etcd has none. Otherwise chance decides their number, and a further fifth of all counts.
  private static boolean failsMore(Tally etcd, Tally here) {
    return here.failed() > (etcd.failed() == 0 ? 0 : etcd.failed() + here.all() / 5);
  }

  private Finding finding(Kind kind, Harm harm, String detail) {
    return new Finding(new Activity(Library.GO, scenario.setting().member(), kind), harm, detail);
  }
}
