package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Finding.Harm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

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
        (activity, own) -> findings.addAll(compare(activity, Objects.requireNonNull(etcd.get(activity)), own)));
    return findings;
  }

  private static List<Finding> compare(Activity activity, Observation etcd, Observation here) {
    if (etcd.loss() != null) {
      return List.of(); // nothing is worse than that
    }
    Map<String, String> errors = new TreeMap<>(here.errors());
    errors.keySet().removeAll(etcd.errors().keySet());
    boolean isAboutMemory = wasRefusedForMemory(here) && !wasRefusedForMemory(etcd);
    if (here.loss() != null) {
      return List.of(new Finding(activity, Harm.LOST, here.loss(), isAboutMemory));
    }
    Map<Harm, String> harms = new TreeMap<>();
    if (!errors.isEmpty()) {
      harms.put(Harm.ERROR, String.join("; ", errors.values()));
    }
    if (here.unserved() - etcd.unserved() > Math.max(UNSERVED_MARGIN, UNSERVED_SHARE * here.sent())) {
      harms.put(
          Harm.FEWER_SERVED,
          "%d of %d, on etcd %d of %d".formatted(here.served(), here.sent(), etcd.served(), etcd.sent()));
    }
    if (here.outage().compareTo(etcd.outage().plus(OUTAGE_MARGIN)) > 0) {
      harms.put(
          Harm.LATER_RECOVERY, "%d ms, on etcd %d ms".formatted(here.outage().toMillis(), etcd.outage().toMillis()));
    }
    return harms.entrySet().stream()
        .map(harm -> new Finding(activity, harm.getKey(), harm.getValue(), isAboutMemory))
        .toList();
  }

  private static boolean wasRefusedForMemory(Observation observation) {
    return observation.errors().values().stream().anyMatch(text -> text.contains("too many requests"));
  }

  /// The findings of `earlier` that are in `later`, too.
  static List<Finding> repeated(List<Finding> earlier, List<Finding> later) {
    return earlier.stream().filter(finding -> later.stream().anyMatch(finding::repeats)).toList();
  }
}
