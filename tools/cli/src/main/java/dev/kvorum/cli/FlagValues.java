package dev.kvorum.cli;

import dev.kvorum.env.ByteSize;
import dev.kvorum.env.DurationText;
import dev.kvorum.env.GoDuration;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the flags of one call are: as given, else their fallbacks.
///
/// To ask for a flag that the command does not have, or for another kind of value, is a mistake in the tool.
public final class FlagValues {
  private final Command tool;
  private final Command command;
  private final Map<String, Object> given = new HashMap<>();

  FlagValues(Command tool, Command command) {
    this.tool = tool;
    this.command = command;
  }

  /// Takes `text` as if it had been given on the command line.
  ///
  /// @throws BadValueException in pflag's words
  public void set(Flag flag, String text) throws BadValueException {
    try {
      if (flag.kind() == Flag.Kind.TEXTS && given.get(flag.name()) instanceof List<?> before) {
        List<Object> all = new ArrayList<>(before);
        all.addAll(list(text));
        given.put(flag.name(), all);
      } else {
        given.put(flag.name(), read(flag.kind(), text));
      }
    } catch (BadValueException e) {
      throw new BadValueException(
          "invalid argument " + GoText.quote(text) + " for \"" + flag.title() + "\" flag: " + e.getMessage());
    }
  }

  private static Object read(Flag.Kind kind, String text) throws BadValueException {
    return switch (kind) {
      case TRUTH -> GoText.truth(text);
      case NUMBER -> GoText.number(text, 0);
      case UNSIGNED -> GoText.unsigned(text, 0);
      case DURATION -> read(text);
      case DURATION_WITH_DAYS -> durationWithDays(text);
      case SIZE -> size(text);
      case TEXT -> text;
      case TEXTS -> list(text);
    };
  }

  private static Duration read(String text) throws BadValueException {
    try {
      return Duration.ofNanos(GoDuration.parse(text.toLowerCase(Locale.ROOT)));
    } catch (ParseException e) {
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
  }

  private static Duration durationWithDays(String text) throws BadValueException {
    try {
      return Duration.ofNanos(DurationText.parse(text.toLowerCase(Locale.ROOT)));
    } catch (ParseException e) {
      throw new BadValueException(e.getMessage() + "; write a duration such as 30s, 12h or 7d");
    }
  }

  private static long size(String text) throws BadValueException {
    try {
      return GoText.unsigned(text, 0);
    } catch (BadValueException notANumber) {
      try {
        return ByteSize.parse(text);
      } catch (ParseException e) {
        throw new BadValueException(String.valueOf(e.getMessage()));
      }
    }
  }

  /// Go reads the first line of a list as CSV. This reads all lines, takes quotes at any place, and leaves out blank
  /// values. It refuses nothing, because the default would replace a refused variable.
  private static List<String> list(String text) {
    List<String> all = new ArrayList<>();
    StringBuilder value = new StringBuilder();
    boolean isQuoted = false;
    for (int at = 0; at <= text.length(); at++) {
      char c = at < text.length() ? text.charAt(at) : 0;
      if (at == text.length() || !isQuoted && (c == ',' || c == '\n')) {
        if (!value.toString().isBlank()) {
          all.add(value.toString().strip());
        }
        value.setLength(0);
      } else if (c != '"') {
        value.append(c);
      } else if (isQuoted && text.startsWith("\"", at + 1)) {
        value.append(text.charAt(++at));
      } else {
        isQuoted = !isQuoted;
      }
    }
    return all;
  }

  public boolean isGiven(String name) {
    return given.containsKey(name);
  }

  public boolean truth(String name) {
    return (Boolean) value(name);
  }

  /// For an unsigned flag, the number's bits.
  public long number(String name) {
    return (Long) value(name);
  }

  public Duration duration(String name) {
    return (Duration) value(name);
  }

  public String text(String name) {
    return (String) value(name);
  }

  @SuppressWarnings("unchecked") // only lists of texts are put there
  public List<String> texts(String name) {
    return (List<String>) value(name);
  }

  /// What it is, as one would write it: `5s`; a list stands in brackets.
  public String shown(Flag flag) {
    return switch (flag.kind()) {
      case DURATION, DURATION_WITH_DAYS -> GoDuration.format(duration(flag.name()).toNanos());
      case TEXTS -> "[" + String.join(",", texts(flag.name())) + "]";
      case UNSIGNED, SIZE -> Long.toUnsignedString(number(flag.name()));
      case TRUTH, NUMBER, TEXT -> value(flag.name()).toString();
    };
  }

  private Object value(String name) {
    Object value = given.get(name);
    if (value != null) {
      return value;
    }
    Flag flag = find(name);
    if (flag == null) {
      throw new IllegalArgumentException("no flag --" + name);
    }
    try {
      return read(flag.kind(), flag.fallback());
    } catch (BadValueException e) {
      throw new IllegalArgumentException("the fallback of --" + name, e);
    }
  }

  @Nullable Flag find(String name) {
    Flag own = find(command.flags(), name);
    Flag found = own == null ? find(tool.flags(), name) : own;
    return found == null && name.equals(Command.HELP_FLAG.name()) ? Command.HELP_FLAG : found;
  }

  private static @Nullable Flag find(List<Flag> flags, String name) {
    for (Flag flag : flags) {
      if (flag.name().equals(name)) {
        return flag;
      }
    }
    return null;
  }

  @Nullable Flag find(char letter) {
    Flag own = find(command.flags(), letter);
    Flag found = own == null ? find(tool.flags(), letter) : own;
    return found == null && letter == Command.HELP_FLAG.letter() ? Command.HELP_FLAG : found;
  }

  private static @Nullable Flag find(List<Flag> flags, char letter) {
    for (Flag flag : flags) {
      if (flag.letter() == letter) {
        return flag;
      }
    }
    return null;
  }
}
