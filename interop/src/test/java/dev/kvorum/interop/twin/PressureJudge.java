package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Where etcd serves a load within the memory limit, the server must serve it, too. Otherwise the server must stay
/// alive and within the limit. It does no I/O.
record PressureJudge(Scenario scenario, PressureOutcome etcd) {
  private boolean isWithinLimit(long bytes) {
    return bytes <= (long) scenario.memoryMebibytes() << 20;
  }

  /// A request that its client gave up is no failure of etcd.
  private boolean fitsEtcd() {
    return etcd.peakBytes().stream().allMatch(this::isWithinLimit)
        && etcd.unresponsive().isEmpty()
        && etcd.requests().failed() + etcd.watches().failed() == 0;
  }

  /// If clients give up on etcd, an error is no worse.
  private boolean mustServeRequests() {
    return fitsEtcd() && etcd.requests().abandoned() == 0;
  }

  String requirement() {
    return mustServeRequests() ? "serve everything" : fitsEtcd() ? "serve all but the impatient" : "stay alive";
  }

  /// @param ofApplications what [Judge] has found. If the load fits etcd, a refusal for memory is an ordinary finding
  List<Finding> findings(PressureOutcome here, List<Finding> ofApplications) {
    List<Finding> findings = new ArrayList<>();
    for (Finding found : ofApplications) {
      findings.add(new Finding(found.activity(), found.harm(), found.detail(), found.isAboutMemory() && !fitsEtcd()));
    }
    for (int member = 0; member < here.peakBytes().size(); member++) {
      Activity process = new Activity(null, member, Kind.PROCESS);
      if (here.unresponsive().contains(member)) {
        findings.add(new Finding(process, Harm.LOST, "it does not serve after the load", false));
      }
      long peakBytes = here.peakBytes().get(member);
      if (!isWithinLimit(peakBytes)) {
        findings.add(new Finding(process, Harm.ABOVE_MEMORY, (peakBytes >> 20) + " MiB", false));
      }
    }
    if (mustServeRequests() && here.requests().failed() > 0) {
      findings.add(new Finding(crowd(Kind.CROWD_REQUEST), Harm.ERROR, here.requests().toString(), false));
    }
    if (fitsEtcd() && here.watches().failed() > 0) {
      findings.add(new Finding(crowd(Kind.CROWD_WATCH), Harm.LOST, here.watches().toString(), false));
    }
    return findings;
  }

  private Activity crowd(Kind kind) {
    return new Activity(Library.GO, Objects.requireNonNull(scenario.pressure()).member(), kind);
  }
}
