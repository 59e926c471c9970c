package dev.kvorum.server.config;

import dev.kvorum.server.config.ConfigValues.Source;
import java.util.List;
import java.util.Locale;

/// One thing an operator can set.
///
/// @param name as on the command line, without dashes
/// @param yamlKey dotted path in the configuration file; empty when it cannot be set there
/// @param type how its text is read
/// @param unit what a number counts, such as `milliseconds`; empty where that is plain
/// @param words the valid values, in any case; empty when any text is valid
/// @param defaultText the default; the help shows it when `shownDefault` is empty
/// @param shownDefault for defaults that another setting or the program decides
/// @param group the heading in the help; empty for hidden flags
/// @param help what it does, in one or more lines
/// @param inert true when it is accepted and checked, and has no effect in Kvorum
/// @param own true when etcd does not have it
/// @param needs the flag that turns its feature on, or empty. While that is off, no value of this flag stops a start
record Flag(
    String name,
    String yamlKey,
    FlagType type,
    String unit,
    List<String> words,
    String defaultText,
    String shownDefault,
    String group,
    String help,
    boolean inert,
    boolean own,
    String needs) {
  private static final String PREFIX = "ETCD_";

  /// The environment variable that sets it.
  String variable() {
    return PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /// The name under which an operator sets it there.
  String spelling(Source source) {
    return switch (source) {
      case FLAG -> "--" + name;
      case VARIABLE -> variable();
      case FILE -> yamlKey.isEmpty() ? "the flag --" + name : yamlKey;
    };
  }

  boolean isHidden() {
    return group.isEmpty();
  }

  /// Reads a text as the value of this flag.
  ///
  /// @param before the value so far
  /// @throws ValueException with etcd's reason, such as `parse error`
  Object parse(String text, Object before) throws ValueException {
    Object value = type.parse(text, before);
    if (words.isEmpty()) {
      return value;
    }
    String asked = text.strip();
    for (String word : words) {
      if (word.equalsIgnoreCase(asked)) {
        return word;
      }
    }
    return value;
  }

  Object defaultValue() {
    try {
      return switch (type) {
        case SET, LIST, URLS -> defaultText.isEmpty() ? List.of() : type.parse(defaultText, List.of());
        default -> type.parse(defaultText, defaultText);
      };
    } catch (ValueException badDefault) {
      throw new IllegalStateException("bad default of --" + name, badDefault);
    }
  }
}
