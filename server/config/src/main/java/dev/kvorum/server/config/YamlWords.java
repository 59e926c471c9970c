package dev.kvorum.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What plain words mean in YAML 1.1, as for etcd: `yes` and `on` are true, `0777` is octal.
final class YamlWords {
  private static final Pattern FLOAT = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");

  /// Digits before the point, or zeros behind it, of the largest and smallest number that is one.
  private static final int SCALE_MAX = 400;

  private YamlWords() {}

  static boolean isNull(YamlNode.Scalar word) {
    return word.plain()
        && switch (word.text()) {
          case "", "~", "null", "Null", "NULL" -> true;
          default -> false;
        };
  }

  /// @return null when the text is no truth value
  static @Nullable Boolean truth(String text) {
    return switch (text) {
      case "true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON", "y", "Y" -> Boolean.TRUE;
      case "false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF", "n", "N" -> Boolean.FALSE;
      default -> null;
    };
  }

  /// @return null when the text is no number
  static @Nullable BigDecimal number(String text) {
    String digits = text.replace("_", "");
    if (digits.length() > SCALE_MAX) {
      return null;
    }
    BigInteger whole = GoText.parseInteger(digits, true);
    if (whole != null) {
      return new BigDecimal(whole);
    }
    if (!FLOAT.matcher(digits).matches()) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(digits);
      return Math.abs((long) number.precision() - number.scale()) > SCALE_MAX ? null : number;
    } catch (NumberFormatException exponentOutOfRange) {
      return null;
    }
  }
}
