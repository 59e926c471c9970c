package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.regex.Pattern;

/// Findings that are intended. `docs/operating/differences.md` has a row with the name and the reason of each.
enum AcceptedDifference {
  SLOWER_START("A JVM starts more slowly.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PROCESS && finding.harm() == Harm.LATER_RECOVERY;
    }
  },
  /// The longest pause equals the default timeout of etcd-java, so any delay after it costs a request.
  COLD_BACKLOG("JDK 25 cannot store compiled code, so a new process compiles it under its first load.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return scenario.fault() == Fault.PAUSE
          && scenario.target() == Target.ALL
          && scenario.severity() == Severity.HIGH
          && finding.activity().library() == Library.ETCD_JAVA
          && finding.error().text().contains("CallOptions deadline exceeded")
          && finding.error().laterBy().compareTo(Duration.ofSeconds(1)) < 0;
    }
  },
  /// etcd-java repeats a put after a refused attempt to connect, but not after one that was reset.
  SLOWER_EXIT("Linux closes the port of a killed process last, and interrupts the longer exit of a JVM more often.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return scenario.fault() == Fault.KILL
          && scenario.setting().route() == Route.DIRECT
          && scenario.members().contains(finding.activity().member())
          && finding.activity().library() == Library.ETCD_JAVA
          && finding.activity().kind() == Kind.PUT
          && finding.error().text().endsWith("io exception: Connection reset");
    }
  },
  LOST_WRITE_FAILS_EARLY("The application can repeat the write as soon as there is a new leader.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PUT
          && finding.error().replacesOnly("Unavailable .*previous leader failure", "DeadlineExceeded .*");
    }
  },
  WRITE_WAITS_FOR_A_LEADER("The write is kept for the next leader, and is not sent to the lost one.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PUT
          && (scenario.fault() == Fault.CUT || scenario.fault() == Fault.SNAPSHOT || scenario.fault().restarts())
          && finding.error().replaces(".*context deadline exceeded", ".*etcdserver: request timed out");
    }
  },
  QUICKER_STOP_CHANGES_A_TIMEOUT("The write times out on both servers, after the same time.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return finding.activity().kind() == Kind.PUT
          && scenario.fault() == Fault.STOP
          && scenario.load() == Load.LATE
          && finding.error().replaces(".*etcdserver: request timed out.*", ".*context deadline exceeded.*");
    }
  },
  STOP_ENDS_STREAMS_WITH_A_STATUS("Clients open a stream again after `Unavailable`.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      return (finding.activity().kind() == Kind.WATCH || renews(finding))
          && scenario.fault() == Fault.STOP
          && finding.error().replaces("UNAVAILABLE etcdserver: server stopped", "(?s)INTERNAL .*");
    }
  },
  PROXY_KEEPS_THE_CODE("Clients get the same code as at the member, and decide by it whether to repeat a request.") {
    @Override
    boolean covers(Scenario scenario, Finding finding) {
      String withoutCode = finding.error().text().replaceFirst(".*?etcdserver: ", "etcdserver: ");
      return scenario.setting().route() == Route.GRPC_PROXY
          && finding.error().replaces(".*etcdserver: .*", ".*(?i:unknown).*" + Pattern.quote(withoutCode));
    }
  };

  final String reason;

  AcceptedDifference(String reason) {
    this.reason = reason;
  }

  abstract boolean covers(Scenario scenario, Finding finding);

  private static boolean renews(Finding finding) {
    return EnumSet.of(Kind.LEASE, Kind.HELD_LOCK, Kind.AWAITED_LOCK).contains(finding.activity().kind());
  }

  static Optional<AcceptedDifference> of(Scenario scenario, Finding finding) {
    return Arrays.stream(values()).filter(row -> row.covers(scenario, finding)).findFirst();
  }
}
