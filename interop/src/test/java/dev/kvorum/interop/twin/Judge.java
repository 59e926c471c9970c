package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Finding.Harm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares the observations of two twins. It has no state, and does no I/O.
final class Judge {
  /// Two elections of etcd can differ by one timeout, or by two after a split vote. A load has pauses, too.
  static final Duration OUTAGE_MARGIN = Duration.ofSeconds(3);

  /// More requests than this number, and than this share of all, must go unserved only here.
  private static final int UNSERVED_MARGIN = 3;

  private static final double UNSERVED_SHARE = 0.2;

  private Judge() {}

  /// What is worse `here` than on `etcd`. What is better is no finding.
  static List<Finding> compare(Map<Activity, Observation> etcd, Map<Activity, Observation> here) {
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
          findings.addAll(compare(activity, twin, own, newErrors.values(), outageOf(etcd, activity)));
        });
    return findings;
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
        .mapToObj(member -> twin.get(new Activity(null, member, Activity.Kind.PROCESS)))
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

  private static List<Finding> compare(
      Activity activity, Observation etcd, Observation here, Collection<String> newErrors, Duration etcdOutage) {
    if (etcd.loss() != null) {
      return List.of(); // nothing is worse than that
    }
    boolean isAboutMemory = wasRefusedForMemory(here) && !wasRefusedForMemory(etcd);
    if (here.loss() != null) {
      return List.of(new Finding(activity, Harm.LOST, here.loss(), isAboutMemory));
    }
    Map<Harm, String> harms = new TreeMap<>();
    if (!newErrors.isEmpty()) {
      harms.put(Harm.ERROR, String.join("; ", newErrors) + ", on etcd " + new TreeSet<>(etcd.errors().keySet()));
    }
    if (here.unserved() - etcd.unserved() > Math.max(UNSERVED_MARGIN, UNSERVED_SHARE * here.sent())) {
      harms.put(
          Harm.FEWER_SERVED,
          "%d of %d, on etcd %d of %d".formatted(here.served(), here.sent(), etcd.served(), etcd.sent()));
    }
    if (here.outage().compareTo(etcdOutage.plus(OUTAGE_MARGIN)) > 0) {
      harms.put(
          Harm.LATER_RECOVERY, "%d ms, on etcd %d ms".formatted(here.outage().toMillis(), etcdOutage.toMillis()));
    }
    return harms.entrySet().stream()
        .map(harm -> new Finding(activity, harm.getKey(), harm.getValue(), isAboutMemory))
        .toList();
  }

  private static boolean wasRefusedForMemory(Observation observation) {
    return observation.errors().values().stream().anyMatch(text -> text.contains("too many requests"));
  }

  /// The findings of `earlier` that are in `later`, too. A finding is about memory only if it is so in both.
  static List<Finding> repeated(List<Finding> earlier, List<Finding> later) {
    return earlier.stream()
        .flatMap(first -> later.stream().filter(first::repeats).map(second -> first.isAboutMemory() ? second : first))
        .distinct()
        .toList();
  }
}
