package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Overlays `ETCD_*` variables on the flags: a flag and its variable may not both be given, and what is not understood
/// is warned about and left alone.
final class EnvironmentVariables {
  private static final String PREFIX = "ETCD_";
  private static final String SHADOWED =
      "conflicting environment variable is shadowed by corresponding command-line flag "
          + "(either unset environment variable or disable flag))";

  private EnvironmentVariables() {}

  /// @param notes receives what is to be logged
  /// @return null, or the fatal note that ends the start
  /// @throws ValueException when a variable's value is bad
  static @Nullable Note read(Map<String, String> environment, ConfigValues into, List<Note> notes)
      throws ValueException {
    Map<String, String> ours = new TreeMap<>();
    environment.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX)) {
            ours.put(name, value);
          }
        });
    String version = ours.remove("ETCD_VERSION");
    if (version != null && !version.isEmpty()) {
      notes.add(Note.warn("cannot set special environment variable", "key", "ETCD_VERSION", "value", version));
    }
    List<Flag> byName = FlagTable.SERVER.all().stream().sorted(Comparator.comparing(Flag::name)).toList();
    for (Flag flag : byName) {
      String value = ours.remove(flag.variable());
      if (value == null || value.isEmpty()) {
        continue;
      }
      if (into.isGiven(flag.name())) {
        if (into.postpone(flag, new ValueException(SHADOWED, "unset " + flag.variable()))) {
          continue;
        }
        return Note.fatal(SHADOWED, "environment-variable", flag.variable());
      }
      try {
        set(flag, value, into);
      } catch (ValueException e) {
        if (into.postpone(flag, e)) {
          continue;
        }
        throw e;
      }
      notes.add(
          Note.info(
              "recognized and used environment variable",
              "variable-name", flag.variable(), "variable-value", Secrets.hideIn(flag, value)));
    }
    ours.forEach((name, value) -> notes.add(unrecognized(name, value)));
    return null;
  }

  private static Note unrecognized(String name, String value) {
    String message = "unrecognized environment variable";
    String shown = name + "=" + Secrets.hideOf(name, value);
    String hint = Suggestion.of(name.substring(PREFIX.length()), Source.VARIABLE);
    return hint.isEmpty()
        ? Note.warn(message, "environment-variable", shown)
        : Note.warn(message, "environment-variable", shown, "hint", hint);
  }

  private static void set(Flag flag, String value, ConfigValues into) throws ValueException {
    Given said = new Given(Source.VARIABLE, 0, value);
    try {
      into.set(flag, said);
    } catch (ValueException e) {
      throw new ValueException(
          "invalid value " + GoQuote.of(value) + " for " + flag.variable() + ": " + e.getMessage(),
          Allowed.hint(flag, said));
    }
  }
}
