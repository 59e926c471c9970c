package dev.kvorum.server.config;

import dev.kvorum.env.GoDuration;
import dev.kvorum.env.NativeText;
import dev.kvorum.server.config.ConfigValues.Given;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Every setting with its value and where that comes from, in the shape of a configuration file.
///
/// What was given stands as a key; defaults stand behind `#`, so that the text, read as a file, says what was given and
/// nothing more. Durations are nanoseconds, which etcd reads as well.
final class EffectiveSettings {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z/][A-Za-z0-9/._=+-]*(:[A-Za-z0-9/._=+-]+)*");

  private final StringBuilder text = new StringBuilder(8_192);
  private final ConfigValues values;

  private EffectiveSettings(ConfigValues values) {
    this.values = values;
  }

  /// A key of the file: either a flag, or a parent of others.
  private static final class Key {
    private final Map<String, Key> children = new LinkedHashMap<>();
    private @Nullable Flag flag;
  }

  /// @param values after everything that depends on other settings has been filled in
  static String text(ConfigValues values) {
    EffectiveSettings settings = new EffectiveSettings(values);
    settings.text.append("# The settings of this member, as a configuration file. Behind # stand defaults.\n");
    Key root = new Key();
    for (Flag flag : FlagTable.SERVER.all()) {
      Key key = root;
      if (flag.isHidden() || flag.yamlKey().isEmpty()) {
        continue;
      }
      for (String part : flag.yamlKey().split("\\.")) {
        key = key.children.computeIfAbsent(part, none -> new Key());
      }
      key.flag = flag;
    }
    root.children.forEach((name, key) -> settings.append(name, key, ""));
    settings.appendWithoutKey();
    return settings.text.toString().stripTrailing();
  }

  private boolean isGiven(Key key) {
    Flag flag = key.flag;
    if (flag == null) {
      return key.children.values().stream().anyMatch(this::isGiven);
    }
    // what is hidden, or no text, cannot be read back
    Given said = values.given(flag.name());
    return said != null && Secrets.hideIn(flag, NativeText.printable(said.text())).equals(said.text());
  }

  private void append(String name, Key key, String indent) {
    text.append(isGiven(key) ? "" : "# ").append(indent).append(name).append(':');
    Flag flag = key.flag;
    if (flag != null) {
      text.append(' ').append(valueOf(flag)).append("  # ").append(originOf(flag)).append('\n');
      return;
    }
    text.append('\n');
    key.children.forEach((below, child) -> append(below, child, indent + "  "));
  }

  /// Settings that a configuration file cannot hold.
  private void appendWithoutKey() {
    for (Flag flag : FlagTable.SERVER.all()) {
      boolean setting = !flag.isHidden() && flag.yamlKey().isEmpty();
      if (setting && !List.of("config-file", "print-config", "version").contains(flag.name())) {
        String value =
            flag.type() == FlagType.DURATION ? GoDuration.format(values.number(flag.name())) : valueOf(flag);
        text.append("# --").append(flag.name()).append('=').append(value).append("  # has no key, ")
            .append(originOf(flag)).append('\n');
      }
    }
  }

  private String originOf(Flag flag) {
    Given said = values.given(flag.name());
    boolean nanos = flag.type() == FlagType.DURATION && !flag.yamlKey().isEmpty();
    String unit = nanos ? GoDuration.format(values.number(flag.name())) + ", " : "";
    if (said == null) {
      return unit + "default";
    }
    return unit
        + switch (said.source()) {
          case FLAG -> "flag";
          case VARIABLE -> "variable " + flag.variable();
          case FILE -> "file, line " + said.line();
        };
  }

  private String valueOf(Flag flag) {
    return switch (flag.type()) {
      case BOOL, INT, INT64, UINT, UINT32, DURATION, SIZE -> values.value(flag.name()).toString();
      case DURATION_WITH_DAYS -> GoDuration.format(values.number(flag.name()));
      case UINT64 -> Long.toUnsignedString(values.number(flag.name()));
      case URLS -> quoted(GoUrl.join(values.urls(flag.name())));
      case ORIGINS -> quoted(String.join(",", values.strings(flag.name())));
      case SET, LIST ->
          flag.name().equals("host-whitelist")
              ? quoted(String.join(",", values.strings(flag.name())))
              : "[" + String.join(", ", values.strings(flag.name()).stream().map(EffectiveSettings::quoted).toList())
                  + "]";
      default -> {
        String value = values.text(flag.name());
        // a default that depends on others, in words
        yield quoted(value.isEmpty() ? flag.shownDefault() : Secrets.hideIn(flag, value));
      }
    };
  }

  /// A text as YAML 1.1 reads it back, in quotes unless it is surely no number, truth value or mark.
  private static String quoted(String value) {
    if (PLAIN.matcher(value).matches() && YamlWords.truth(value) == null
        && !YamlWords.isNull(new YamlNode.Scalar(value, true, 0))) {
      return value;
    }
    StringBuilder quoted = new StringBuilder(value.length() + 2).append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"', '\\' -> quoted.append('\\').append(c);
        default -> {
          if (c < ' ' || (c >= 0x7f && c < 0xa0) || c == '\u2028' || c == '\u2029' || c == '\ufeff') {
            quoted.append("\\u%04x".formatted((int) c));
          } else {
            quoted.append(c);
          }
        }
      }
    }
    return quoted.append('"').toString();
  }
}
