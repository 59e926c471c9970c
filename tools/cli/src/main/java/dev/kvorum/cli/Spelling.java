package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Suggests existing names for a misspelled one. The class is loaded only in that case.
final class Spelling {
  private static final int SLIPS_MAX = 2;
  private static final String UNKNOWN_FLAG = "unknown flag: --";

  private Spelling() {}

  /// What cobra says behind an unknown command; nothing when no name is near.
  static String commands(String word, Command parent) {
    StringBuilder text = new StringBuilder();
    for (String name : nearest(word, parent.commands().stream().map(Command::name).sorted().toList())) {
      text.append('\t').append(name).append('\n');
    }
    return text.isEmpty() ? "" : "\n\nDid you mean this?\n" + text;
  }

  /// Something to say about an unknown flag behind the help, where it is read first.
  ///
  /// @param message what is wrong
  static String flags(String message, Command tool, Command command) {
    if (!message.startsWith(UNKNOWN_FLAG)) {
      return "\n";
    }
    List<String> names = new ArrayList<>();
    command.flags().forEach(flag -> names.add(flag.name()));
    tool.flags().forEach(flag -> names.add(flag.name()));
    List<String> near = nearest(message.substring(UNKNOWN_FLAG.length()), names);
    return near.isEmpty() ? "\n" : "\nDid you mean --" + String.join(" or --", near) + "?\n";
  }

  /// Those that begin with `word`, or are two slips from it at most. At least one letter of a name must match.
  private static List<String> nearest(String word, List<String> names) {
    String typed = word.toLowerCase(Locale.ROOT);
    List<String> nearest = new ArrayList<>();
    for (String name : names) {
      if (name.startsWith(typed) || slips(typed, name) <= Math.min(SLIPS_MAX, name.length() - 1)) {
        nearest.add(name);
      }
    }
    return nearest;
  }

  /// Letters to add, take away or change to make one of the other; [#SLIPS_MAX] + 1 stands for all that are more.
  private static int slips(String a, String b) {
    if (Math.abs(a.length() - b.length()) > SLIPS_MAX) {
      return SLIPS_MAX + 1;
    }
    int[] last = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      last[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] row = new int[b.length() + 1];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int wrong = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        row[j] = Math.min(Math.min(row[j - 1], last[j]) + 1, last[j - 1] + wrong);
      }
      last = row;
    }
    return last[b.length()];
  }
}
