package dev.kvorum.cli;

import java.util.List;

/// A flag as its users see it. [FlagValues] has what was given.
///
/// @param letter its short form, or 0
/// @param fallback the default, as text
/// @param choices what completion offers as its value
/// @param isRequired whether the command fails without it
public record Flag(
    String name, char letter, Kind kind, String fallback, String summary, List<String> choices, boolean isRequired) {

  /// What a flag's value is; called as help calls it.
  public enum Kind {
    /// Needs no value: to be there is enough.
    TRUTH(""),
    NUMBER("int"),
    UNSIGNED("uint"),
    DURATION("duration"),
    /// For the flags that etcd does not have. See [dev.kvorum.env.DurationText].
    DURATION_WITH_DAYS("duration"),
    /// Bytes, with or without a unit.
    SIZE("size"),
    TEXT("string"),
    /// Separated by commas, or given several times.
    TEXTS("strings");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  private Flag(String name, Kind kind, String fallback, String summary) {
    this(name, '\0', kind, fallback, summary, List.of(), false);
  }

  /// A flag that is off unless given.
  public static Flag truth(String name, String summary) {
    return new Flag(name, Kind.TRUTH, "false", summary);
  }

  /// A flag that is on unless given as `--name=false`.
  public static Flag trueUnlessDenied(String name, String summary) {
    return new Flag(name, Kind.TRUTH, "true", summary);
  }

  /// A signed number of 64 bits.
  public static Flag number(String name, long fallback, String summary) {
    return new Flag(name, Kind.NUMBER, Long.toString(fallback), summary);
  }

  /// An unsigned number of 64 bits, kept in a `long` by its bits.
  public static Flag unsigned(String name, long fallback, String summary) {
    return new Flag(name, Kind.UNSIGNED, Long.toUnsignedString(fallback), summary);
  }

  /// @param fallback such as `5s`
  public static Flag duration(String name, String fallback, String summary) {
    return new Flag(name, Kind.DURATION, fallback, summary);
  }

  /// @param fallback such as `7d`
  public static Flag durationWithDays(String name, String fallback, String summary) {
    return new Flag(name, Kind.DURATION_WITH_DAYS, fallback, summary);
  }

  public static Flag size(String name, long fallback, String summary) {
    return new Flag(name, Kind.SIZE, Long.toString(fallback), summary);
  }

  public static Flag text(String name, String fallback, String summary) {
    return new Flag(name, Kind.TEXT, fallback, summary);
  }

  public static Flag texts(String name, String fallback, String summary) {
    return new Flag(name, Kind.TEXTS, fallback, summary);
  }

  public Flag withLetter(char shortForm) {
    return new Flag(name, shortForm, kind, fallback, summary, choices, isRequired);
  }

  /// What completion offers; the command judges the value.
  public Flag offering(String... values) {
    return new Flag(name, letter, kind, fallback, summary, List.of(values), isRequired);
  }

  public Flag required() {
    return new Flag(name, letter, kind, fallback, summary, choices, true);
  }

  /// `-w, --write-out`, or `--hex`.
  String title() {
    return letter == 0 ? "--" + name : "-" + letter + ", --" + name;
  }
}
