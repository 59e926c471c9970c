package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import java.util.Arrays;
import java.util.Optional;

/// Findings that are intended. `docs/operating/differences.md` has a row with the name and the reason of each.
enum AcceptedDifference {
  SLOWER_START("A JVM starts more slowly.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PROCESS && finding.harm() == Harm.LATER_RECOVERY;
    }
  },
  LOST_WRITE_FAILS_EARLY("The application can repeat the write as soon as there is a new leader.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PUT
          && finding.detail().matches("Unavailable [^;]*previous leader failure, on etcd \\[DeadlineExceeded [^,]*]");
    }
  },
  WRITE_WAITS_FOR_A_LEADER("The write is kept for the next leader, and is not sent to the lost one.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PUT
          && (scenario.fault() == Fault.CUT || scenario.fault().restarts())
          && finding.detail().matches("[^,]*context deadline exceeded, on etcd \\[[^,]*etcdserver: request timed out]");
    }
  },
  STOP_ENDS_WATCHES_WITH_A_STATUS("Clients resume a watch after `Unavailable`.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.WATCH
          && finding.harm() == Harm.ERROR
          && scenario.fault() == Fault.STOP
          && finding.detail().matches("UNAVAILABLE etcdserver: server stopped, on etcd \\[INTERNAL [^,]*]");
    }
  };

  final String reason;

  AcceptedDifference(String reason) {
    this.reason = reason;
  }

  abstract boolean covers(Scenario scenario, Finding finding);

  static Optional<AcceptedDifference> of(Scenario scenario, Finding finding) {
    return Arrays.stream(values()).filter(row -> row.covers(scenario, finding)).findFirst();
  }
}
