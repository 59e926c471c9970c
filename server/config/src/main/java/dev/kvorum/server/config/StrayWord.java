package dev.kvorum.server.config;

import java.util.List;

/// Explains a command-line word that belongs to no flag. The class is loaded only for a refusal.
final class StrayWord {
  private static final String DASHES = "‐‑‒–—―−";

  private StrayWord() {}

  /// @param words the command line
  /// @param at index of the word that is no flag
  /// @return a sentence, empty when there is no suggestion
  static String hint(List<String> words, int at) {
    String word = words.get(at);
    if (!word.isEmpty() && DASHES.indexOf(word.charAt(0)) >= 0) {
      return "it begins with another dash than -: write --" + word.replaceFirst("^[-" + DASHES + "]+", "");
    }
    if (FlagTable.SERVER.find(word.replaceFirst("=.*$", "")) != null) {
      return "a flag begins with --: write --" + word;
    }
    if (at == 0) {
      return "a flag begins with --";
    }
    String before = words.get(at - 1);
    Flag flag = FlagTable.SERVER.find(before.replaceFirst("^-+", ""));
    String truth = truth(word);
    if (flag != null && flag.type() == FlagType.BOOL && before.startsWith("-") && !truth.isEmpty()) {
      return "a value of --" + flag.name() + " follows =: write --" + flag.name() + "=" + truth;
    }
    if (before.endsWith(",") || word.startsWith(",")) {
      return "a list is one word: leave out the spaces behind its commas, or put it in quotes";
    }
    return "a flag begins with --; a value with spaces needs quotes";
  }

  /// What a flag takes for the word, such as `true` for `yes`; empty when it is neither.
  private static String truth(String word) {
    Boolean truth = word.equals("0") || word.equals("1") ? Boolean.valueOf(word.equals("1")) : YamlWords.truth(word);
    return truth == null ? "" : truth.toString();
  }
}
