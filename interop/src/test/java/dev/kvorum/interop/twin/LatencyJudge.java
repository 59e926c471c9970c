package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Finding.Harm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Compares how long the applications wait. A time is clearly longer if it exceeds twice etcd's time plus a margin. The
/// factor covers a busy machine, and the margin a single pause.
final class LatencyJudge {
  private static final Duration MARGIN = Duration.ofMillis(500);

  /// With fewer times, a single one would decide.
  private static final int COUNT_MIN = 4;

  private LatencyJudge() {}

  static boolean isClearlyLonger(Duration here, Duration etcd, Duration margin) {
    return here.compareTo(etcd.multipliedBy(2).plus(margin)) > 0;
  }

  /// During a fault, the longest times depend on an election, and [Judge] compares them as the recovery.
  static List<Finding> compare(Scenario scenario, Map<Activity, Latencies> etcd, Map<Activity, Latencies> here) {
    if (scenario.fault().restarts()) {
      return List.of(); // the periods cannot be compared: etcd goes on serving for seconds after the signal to stop
    }
    boolean isHealthy = scenario.fault() == Fault.NONE;
    int percent = isHealthy ? 90 : 50;
    Duration margin = isHealthy ? MARGIN : MARGIN.plus(scenario.setting().electionTimeout());
    List<Finding> findings = new ArrayList<>();
    here.forEach(
        (activity, latencies) -> {
          Duration own = latencies.percentile(percent);
          Latencies expected = Objects.requireNonNull(etcd.get(activity));
          boolean isMixed = isHealthy && activity.member() == Activity.ALL_MEMBERS;
          Duration twin = isMixed ? atSlowestMember(etcd, activity, percent) : expected.percentile(percent);
          boolean hasEnough = Math.min(latencies.all().size(), expected.all().size()) >= COUNT_MIN;
          if (hasEnough && isClearlyLonger(own, twin, margin)) {
            String time = own.equals(Latencies.NEVER) ? "never" : own.toMillis() + " ms";
            String detail = "%dth percentile %s, on etcd %d ms".formatted(percent, time, twin.toMillis());
            findings.add(new Finding(activity, Harm.SLOWER, detail));
          }
        });
    return findings;
  }

  /// Without a fault, no client leaves a member. Chance then decides how many requests of an application with all
  /// endpoints meet the member under pressure. Each member is still compared with its twin.
  private static Duration atSlowestMember(Map<Activity, Latencies> twin, Activity activity, int percent) {
    return twin.entrySet().stream()
        .filter(other -> other.getKey().kind() == activity.kind())
        .map(other -> other.getValue().percentile(percent))
        .max(Duration::compareTo)
        .orElseThrow();
  }
}
