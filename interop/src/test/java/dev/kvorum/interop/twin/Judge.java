package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares the observations of two twins in one play. It does no I/O.
///
/// @param outageMargin by how much an outage may be longer
record Judge(Duration outageMargin) {
  private static final Duration OUTAGE_MARGIN_MIN = Duration.ofSeconds(3);

  /// More requests than this number, and than this share of all, must go unserved only here.
  private static final int UNSERVED_MARGIN = 3;

  private static final double UNSERVED_SHARE = 0.2;

  /// Two elections of etcd can differ by one timeout, or by two after a split vote. A load has pauses, too.
  Judge(Scenario scenario) {
    this(Collections.max(List.of(OUTAGE_MARGIN_MIN, scenario.setting().electionTimeout().multipliedBy(3))));
  }

  /// What is worse `here` than on `etcd`. What is better is no finding.
  List<Finding> compare(Map<Activity, Observation> etcd, Map<Activity, Observation> here) {
    List<Finding> findings = new ArrayList<>();
    here.forEach(
        (activity, own) -> {
          Observation twin = Objects.requireNonNull(etcd.get(activity));
          Map<String, String> newErrors = new TreeMap<>(own.errors());
          if (!twin.errors().isEmpty() || activity.isStreamAtAnyMember()) {
            newErrors.keySet().removeAll(errorsOf(etcd, activity));
          }
          if (wasDown(etcd, activity)) {
            // Chance decides which request meets it. That request still counts as unserved, and for the recovery.
            newErrors.remove(Recorder.NOT_CONNECTED);
          }
          findings.addAll(compare(activity, twin, own, newErrors, outageOf(etcd, activity)));
        });
    return findings;
  }

  /// What is worse on a twin than on a flawless one.
  List<Finding> harmsOf(Map<Activity, Observation> twin) {
    Map<Activity, Observation> flawless = new HashMap<>(twin);
    flawless.replaceAll((_, own) -> new Observation(null, own.sent(), own.sent(), Duration.ZERO, Map.of()));
    return Stream.concat(compare(flawless, twin).stream(), moreLosses(flawless, twin).stream()).toList();
  }

  /// Timing can decide which application loses its lease, watch or lock. So their numbers are compared, too.
  static List<Finding> moreLosses(Map<Activity, Observation> etcd, Map<Activity, Observation> here) {
    return Stream.of(Kind.WATCH, Kind.LEASE, Kind.HELD_LOCK, Kind.AWAITED_LOCK)
        .filter(kind -> losses(here, kind) > losses(etcd, kind))
        .map(
            kind ->
                new Finding(
                    new Activity(null, Activity.ALL_MEMBERS, kind),
                    Harm.LOST,
                    "in %d applications, on etcd in %d".formatted(losses(here, kind), losses(etcd, kind))))
        .toList();
  }

  private static long losses(Map<Activity, Observation> twin, Kind kind) {
    return twin.entrySet().stream().filter(one -> one.getKey().kind() == kind && one.getValue().loss() != null).count();
  }

  /// The classes of error that activities of this library and kind have got at any member. If an activity fails on both
  /// twins, then its error depends on which member wins an election.
  private static Set<String> errorsOf(Map<Activity, Observation> twin, Activity activity) {
    return similar(twin, activity).flatMap(other -> other.errors().keySet().stream()).collect(Collectors.toSet());
  }

  /// Whether each endpoint of the activity has been restarted.
  private static boolean wasDown(Map<Activity, Observation> twin, Activity activity) {
    return IntStream.range(0, FaultyCluster.MEMBERS)
        .filter(member -> member == activity.member() || activity.member() == Activity.ALL_MEMBERS)
        .mapToObj(member -> twin.get(new Activity(null, member, Kind.PROCESS)))
        .allMatch(process -> process != null && process.outage().isPositive());
  }

  private static Duration outageOf(Map<Activity, Observation> twin, Activity activity) {
    if (activity.isStreamAtAnyMember()) {
      return similar(twin, activity).map(Observation::outage).max(Duration::compareTo).orElseThrow();
    }
    return Objects.requireNonNull(twin.get(activity)).outage();
  }

  private static Stream<Observation> similar(Map<Activity, Observation> twin, Activity activity) {
    return twin.entrySet().stream()
        .filter(other -> other.getKey().library() == activity.library() && other.getKey().kind() == activity.kind())
        .map(Map.Entry::getValue);
  }

  private List<Finding> compare(
      Activity activity, Observation etcd, Observation here, Map<String, String> newErrors, Duration etcdOutage) {
    if (etcd.loss() != null) {
      return List.of(); // nothing is worse than that
    }
    if (here.loss() != null) {
      return List.of(new Finding(activity, Harm.LOST, here.loss()));
    }
    List<Finding> findings = new ArrayList<>();
    List<String> onEtcd = List.copyOf(new TreeSet<>(etcd.errors().values()));
    Duration laterBy = here.outage().minus(etcdOutage);
    newErrors.forEach(
        (errorClass, text) -> findings.add(new Finding(activity, new NewError(errorClass, text, onEtcd, laterBy))));
    if (here.unserved() - etcd.unserved() > Math.max(UNSERVED_MARGIN, UNSERVED_SHARE * here.sent())) {
      String detail = "%d of %d, on etcd %d of %d".formatted(here.served(), here.sent(), etcd.served(), etcd.sent());
      findings.add(new Finding(activity, Harm.FEWER_SERVED, detail));
    }
    if (laterBy.compareTo(outageMargin) > 0) {
      String detail = "%d ms, on etcd %d ms".formatted(here.outage().toMillis(), etcdOutage.toMillis());
      findings.add(new Finding(activity, Harm.LATER_RECOVERY, detail));
    }
    return findings;
  }
}
