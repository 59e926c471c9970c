package dev.kvorum.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The words of a command line: a command, then options with their values, each taken out when asked for.
///
/// Whatever is wrong is an IllegalArgumentException with a text for the user.
final class Arguments {
  private final List<String> words;
  private final String command;

  Arguments(String[] args) {
    words = new ArrayList<>(List.of(args));
    if (words.isEmpty()) {
      throw new IllegalArgumentException("which row?");
    }
    command = words.removeFirst();
  }

  String command() {
    return command;
  }

  String text(String option, String otherwise) {
    int at = words.indexOf(option);
    if (at < 0) {
      return otherwise;
    }
    if (at + 1 == words.size()) {
      throw new IllegalArgumentException(option + " needs a value");
    }
    words.remove(at);
    return words.remove(at);
  }

  /// The values of an option that may be repeated.
  List<String> texts(String option) {
    List<String> values = new ArrayList<>();
    while (words.contains(option)) {
      values.add(text(option, ""));
    }
    return values;
  }

  /// An option without a value.
  boolean isGiven(String option) {
    return words.remove(option);
  }

  int number(String option, int otherwise, int min, int max) {
    String text = text(option, "");
    return text.isEmpty() ? otherwise : parseNumber(option, text, min, max);
  }

  /// A number that may have a fraction.
  double decimal(String option, double otherwise, double min, double max) {
    String text = text(option, "");
    if (text.isEmpty()) {
      return otherwise;
    }
    double number = text.matches("\\d*\\.?\\d+") ? Double.parseDouble(text) : Double.NaN;
    if (number >= min && number <= max) {
      return number;
    }
    throw new IllegalArgumentException(option + " takes a number from " + min + " to " + max + ", not " + text);
  }

  /// A list with commas between its numbers.
  List<Integer> numbers(String option, String otherwise, int min, int max) {
    return Stream.of(text(option, otherwise).split(",", -1)).map(text -> parseNumber(option, text, min, max)).toList();
  }

  /// Some of the words in `all`, which has commas between them and is the default.
  List<String> choices(String option, String all) {
    String text = text(option, all);
    List<String> chosen = List.of(text.split(",", -1));
    if (!List.of(all.split(",")).containsAll(chosen)) {
      throw new IllegalArgumentException(option + " takes some of " + all + ", not " + text);
    }
    return chosen;
  }

  private static int parseNumber(String option, String text, int min, int max) {
    try {
      int number = Integer.parseInt(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Said below.
    }
    throw new IllegalArgumentException(option + " takes a number from " + min + " to " + max + ", not " + text);
  }

  /// To be called last.
  void mustBeUsedUp() {
    if (!words.isEmpty()) {
      throw new IllegalArgumentException("not understood: " + String.join(" ", words));
    }
  }
}
