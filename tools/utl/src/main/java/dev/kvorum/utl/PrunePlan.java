package dev.kvorum.utl;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides which histories `backup prune` deletes.
///
/// A history goes only if nothing was written to it since `limitMillis`, and a history that stays *replaces* it: that
/// one ends later, has reached the same revision, and is usable. So an empty cluster replaces nothing. Another cluster
/// at the same URL may be unrelated, and counts only for a history that the operator has named.
///
/// @param named the only history that may go, or empty for all
/// @param isForced whether the named history needs no replacement
record PrunePlan(long limitMillis, String named, boolean isForced) {
  /// @param lastMillis the latest time in the name of any object, so that a clock that was set back hides no write
  record Summary(String name, long clusterId, long revision, long lastMillis) {}

  /// @param replacement null if the history stays, or its deletion is forced
  record Step(Summary history, boolean deletes, @Nullable Summary replacement, String why) {}

  /// @param unusable the names of the histories that began empty, have no keys, or cannot be restored
  /// @return one step for each history, the latest first
  List<Step> decide(List<Summary> histories, Set<String> unusable) {
    List<Step> steps = new ArrayList<>();
    List<Summary> replacements = new ArrayList<>();
    for (Summary history : histories.stream().sorted(Comparator.comparing(Summary::lastMillis).reversed()).toList()) {
      steps.add(decide(history, replacements));
      if (!steps.getLast().deletes() && !unusable.contains(history.name())) {
        replacements.add(history);
      }
    }
    return steps;
  }

  private Step decide(Summary history, List<Summary> replacements) {
    if (!named.isEmpty() && !named.equals(history.name())) {
      return new Step(history, false, null, "--history names another one");
    }
    if (history.lastMillis() > limitMillis) {
      return new Step(history, false, null, "written within --older-than");
    }
    if (isForced && !named.isEmpty()) {
      return new Step(history, true, null, "--force");
    }
    String why = "no later usable history has reached its revision";
    for (Summary other : replacements) {
      if (other.lastMillis() > history.lastMillis() && other.revision() >= history.revision()) {
        if (other.clusterId() == history.clusterId() || !named.isEmpty()) {
          return new Step(history, true, other, "replaced by " + other.name());
        }
        why = "the later histories have other cluster IDs; name it with --history";
      }
    }
    return new Step(history, false, null, why);
  }
}
