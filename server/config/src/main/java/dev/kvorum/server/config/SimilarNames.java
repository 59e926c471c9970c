package dev.kvorum.server.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Suggests existing names for a misspelled one.
final class SimilarNames {
  private static final int TOLD_MAX = 3;
  private static final int LENGTH_MAX = 100;

  private SimilarNames() {}

  /// Names that differ from `typed` by a slip or two: a letter missing, added, wrong, or swapped with its neighbour.
  /// Case and what stands between words do not count.
  ///
  /// @return the nearest, in their own order; none when all are too far
  static List<String> bySpelling(String typed, Collection<String> names) {
    String bare = bare(typed);
    if (bare.isEmpty() || bare.length() > LENGTH_MAX) {
      return List.of();
    }
    int best = 1 + bare.length() / 6;
    List<String> nearest = new ArrayList<>();
    for (String name : names) {
      String other = bare(name);
      if (Math.abs(other.length() - bare.length()) > best) {
        continue;
      }
      int slips = slips(bare, other);
      if (slips < best) {
        nearest.clear();
        best = slips;
      }
      if (slips == best) {
        nearest.add(name);
      }
    }
    return told(nearest);
  }

  /// Names that share at least half of their words with `typed`, when none is near by spelling.
  static List<String> byWords(String typed, Collection<String> names) {
    List<String> nearest = bySpelling(typed, names);
    if (!nearest.isEmpty() || typed.length() > LENGTH_MAX) {
      return nearest;
    }
    Set<String> words = words(typed);
    nearest = new ArrayList<>();
    double best = 0.5;
    for (String name : names) {
      Set<String> all = words(name);
      int count = all.size();
      all.retainAll(words);
      double shared = (double) all.size() / (count + words.size() - all.size());
      if (shared > best) {
        nearest.clear();
        best = shared;
      }
      if (shared == best) {
        nearest.add(name);
      }
    }
    return told(nearest);
  }

  /// Suggests nothing if too many names are equally similar.
  private static List<String> told(List<String> nearest) {
    return nearest.size() > TOLD_MAX ? List.of() : List.copyOf(nearest);
  }

  private static Set<String> words(String name) {
    return new HashSet<>(List.of(name.toLowerCase(Locale.ROOT).split("[-_. ]+")));
  }

  private static String bare(String name) {
    StringBuilder letters = new StringBuilder(name.length());
    for (int i = 0; i < name.length(); i++) {
      if (Character.isLetterOrDigit(name.charAt(i))) {
        letters.append(Character.toLowerCase(name.charAt(i)));
      }
    }
    return letters.toString();
  }

  /// Edits that make one of the other (optimal string alignment).
  private static int slips(String a, String b) {
    int[] beforeLast = new int[b.length() + 1];
    int[] last = new int[b.length() + 1];
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      last[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int wrong = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        row[j] = Math.min(Math.min(row[j - 1], last[j]) + 1, last[j - 1] + wrong);
        if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
          row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
        }
      }
      int[] free = beforeLast;
      beforeLast = last;
      last = row;
      row = free;
    }
    return last[b.length()];
  }
}
