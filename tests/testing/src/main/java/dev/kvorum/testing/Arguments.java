package dev.kvorum.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command line of a program that tests or measures Kvorum. Each method takes the option that it reads out of the
/// words. If an option is repeated, its last value counts.
///
/// A wrong command line is an `IllegalArgumentException` with a text for the user.
public final class Arguments {
  private final List<String> words;

  private Arguments(List<String> words) {
    this.words = new ArrayList<>(words);
  }

  /// Returns the result of `reader`, which must take all words.
  public static <T> T read(List<String> words, Function<Arguments, T> reader) {
    Arguments arguments = new Arguments(words);
    T result = reader.apply(arguments);
    if (!arguments.words.isEmpty()) {
      throw arguments.notUnderstood();
    }
    return result;
  }

  /// Like [#read], for a main method. Exits with status 0 at `--help`, and with status 2 at a wrong command line.
  public static <T> T readOrExit(String[] words, String usage, Function<Arguments, T> reader) {
    if (List.of(words).contains("--help") || List.of(words).contains("-h")) {
      System.out.println(usage.stripTrailing());
      System.exit(0);
    }
    try {
      return read(List.of(words), reader);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n\n" + usage.stripTrailing());
      System.exit(2);
      throw e;
    }
  }

  /// The name of a constant on the command line and in reports.
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Takes the first word.
  ///
  /// @param what names the word in the error
  public String first(String what) {
    if (words.isEmpty()) {
      throw new IllegalArgumentException("which " + what + "?");
    }
    return words.remove(0);
  }

  /// Takes the remaining words. Call this after all options have been read.
  public List<String> rest() {
    if (words.stream().anyMatch(word -> word.matches("-\\D.*"))) {
      throw notUnderstood();
    }
    List<String> rest = List.copyOf(words);
    words.clear();
    return rest;
  }

  private IllegalArgumentException notUnderstood() {
    return new IllegalArgumentException("not understood: " + String.join(" ", words));
  }

  /// Whether the option is there. This does not take it.
  public boolean has(String option) {
    return words.contains(option);
  }

  /// An option without a value.
  public boolean isGiven(String option) {
    return words.removeIf(option::equals);
  }

  /// All values of an option that may be repeated.
  public List<String> texts(String option) {
    List<String> values = new ArrayList<>();
    for (int at = words.indexOf(option); at >= 0; at = words.indexOf(option)) {
      words.remove(at);
      if (at == words.size()) {
        throw new IllegalArgumentException(option + " needs a value");
      }
      values.add(words.remove(at));
    }
    return values;
  }

  public String text(String option, String otherwise) {
    List<String> values = texts(option);
    return values.isEmpty() ? otherwise : values.get(values.size() - 1);
  }

  public int number(String option, int otherwise, int min, int max) {
    return (int) longNumber(option, otherwise, min, max);
  }

  public long longNumber(String option, long otherwise, long min, long max) {
    return has(option) ? parseNumber(option, text(option, ""), min, max) : otherwise;
  }

  /// Any number.
  public long seed(String option, long otherwise) {
    return longNumber(option, otherwise, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /// A list with commas between its numbers.
  public List<Integer> numbers(String option, String otherwise, int min, int max) {
    return list(option, otherwise).map(text -> (int) parseNumber(option, text, min, max)).toList();
  }

  /// @param name of the option or the argument, for the error
  public static long parseNumber(String name, String text, long min, long max) {
    try {
      long number = Long.parseLong(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " takes a number, not " + text, e);
    }
    throw new IllegalArgumentException(name + " takes a number from " + min + " to " + max + ", not " + text);
  }

  /// A number that may have a fraction.
  public double decimal(String option, double otherwise, double min, double max) {
    if (!has(option)) {
      return otherwise;
    }
    String text = text(option, "");
    double number = text.matches("\\d*\\.?\\d+(E-?\\d+)?") ? Double.parseDouble(text) : Double.NaN;
    if (number >= min && number <= max) {
      return number;
    }
    throw new IllegalArgumentException(option + " takes a number from " + min + " to " + max + ", not " + text);
  }

  /// Some of the words in `all`, which has commas between them and is the default.
  public List<String> choices(String option, String all) {
    return list(option, all).map(word -> oneOf(option, word, List.of(all.split(",")), each -> each)).toList();
  }

  /// Some of the constants in `all`, which is the default.
  public <E extends Enum<E>> List<E> choices(String option, List<E> all) {
    return has(option) ? list(option, "").map(word -> constant(option, word, all)).distinct().toList() : all;
  }

  /// The constant with this [#word].
  ///
  /// @param name of the option or the argument, for the error
  public static <E extends Enum<E>> E constant(String name, String word, List<E> all) {
    return oneOf(name, word, all, Arguments::word);
  }

  private static <T> T oneOf(String name, String word, List<T> all, Function<T, String> wordOf) {
    List<String> known = all.stream().map(wordOf).toList();
    if (!known.contains(word)) {
      throw new IllegalArgumentException(name + " takes " + String.join(", ", known) + ", not " + word);
    }
    return all.get(known.indexOf(word));
  }

  private Stream<String> list(String option, String otherwise) {
    return Stream.of(text(option, otherwise).split(",", -1));
  }

  /// An absolute path.
  public Path path(String option, Path otherwise) {
    return Path.of(text(option, otherwise.toString())).toAbsolutePath();
  }

  /// The absolute path of an executable file, or null without the option.
  public @Nullable Path program(String option) {
    Path path = has(option) ? path(option, Path.of("")) : null;
    if (path != null && !(Files.isRegularFile(path) && Files.isExecutable(path))) {
      throw new IllegalArgumentException("no program is at " + path);
    }
    return path;
  }

  public Path program(String option, Path otherwise) {
    return Objects.requireNonNullElse(program(option), otherwise.toAbsolutePath());
  }
}
