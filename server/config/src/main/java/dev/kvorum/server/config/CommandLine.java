package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads words of a command line by the rules of Go's `flag` package.
///
/// One dash or two mean the same. A value follows `=` or is the next word; a flag of type bool takes one only behind
/// `=`. The last value of a repeated flag counts, except for [#joined] lists. The first word that is no flag, or `--`,
/// ends the flags.
final class CommandLine {
  /// The result of parsing.
  sealed interface Result {}

  /// @param rest words behind the flags
  record Flags(List<String> rest) implements Result {}

  /// Help was asked for before anything wrong was met.
  record Help() implements Result {}

  /// @param why a line for the operator, and where there is one a second with a hint
  record Bad(String why) implements Result {}

  private CommandLine() {}

  static Result read(List<String> words, ConfigValues into) {
    int at = 0;
    while (at < words.size()) {
      String word = words.get(at);
      if (word.length() < 2 || word.charAt(0) != '-') {
        break;
      }
      at++;
      if (word.equals("--")) {
        break;
      }
      String body = word.substring(word.startsWith("--") ? 2 : 1);
      if (body.isEmpty() || body.startsWith("-") || body.startsWith("=")) {
        return new Bad("bad flag syntax: " + word);
      }
      int equals = body.indexOf('=');
      String name = equals < 0 ? body : body.substring(0, equals);
      String value = equals < 0 ? null : body.substring(equals + 1);
      Flag flag = into.table().find(name);
      if (flag == null) {
        return isHelp(name)
            ? new Help()
            : bad(
                "flag provided but not defined: -" + name,
                into.table() == FlagTable.SERVER ? Suggestion.of(name, Source.FLAG) : "");
      }
      if (value == null && !flag.type().standsAlone()) {
        if (at == words.size()) {
          return new Bad("flag needs an argument: -" + name);
        }
        value = words.get(at++);
      }
      Bad bad = set(flag, value, into);
      if (bad != null) {
        return bad;
      }
    }
    return new Flags(List.copyOf(words.subList(at, words.size())));
  }

  private static @Nullable Bad set(Flag flag, @Nullable String value, ConfigValues into) {
    Given said = new Given(Source.FLAG, 0, value == null ? "true" : joined(flag, value, into));
    try {
      into.set(flag, said);
      return null;
    } catch (ValueException e) {
      String quoted = GoQuote.of(said.text());
      String why =
          flag.type() == FlagType.BOOL
              ? "invalid boolean value " + quoted + " for -" + flag.name() + ": " + e.getMessage()
              : "invalid value " + quoted + " for flag -" + flag.name() + ": " + e.getMessage();
      String hint = Allowed.hint(flag, said);
      return into.postpone(flag, new ValueException(why, hint)) ? null : bad(why, hint);
    }
  }

  /// etcd's gateway and gRPC proxy use `pflag`, which joins the values of a repeated list flag.
  private static String joined(Flag flag, String value, ConfigValues values) {
    Given before = values.given(flag.name());
    if (before == null || flag.type() != FlagType.LIST || values.table() == FlagTable.SERVER) {
      return value;
    }
    return before.text() + (before.text().isEmpty() || value.isEmpty() ? "" : ",") + value;
  }

  private static Bad bad(String why, String hint) {
    return new Bad(hint.isEmpty() ? why : why + "\n" + hint);
  }

  private static boolean isHelp(String name) {
    return name.equals("help") || name.equals("h");
  }
}
