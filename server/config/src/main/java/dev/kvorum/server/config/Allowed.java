package dev.kvorum.server.config;

import dev.kvorum.env.GoDuration;
import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes the valid values of a setting after an invalid one, and suggests a spelling if the intent is clear.
///
/// The class is loaded only for a refusal.
final class Allowed {
  private static final Pattern AMOUNT = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)\\s*([A-Za-zµ]+)");
  private static final Pattern GROUPED =
      Pattern.compile("[0-9]{1,3}([,.' \\u00a0\\u202f])[0-9]{3}(?:\\1[0-9]{3})*");
  private static final List<String> SIZES = List.of("", "k", "m", "g", "t");

  private Allowed() {}

  /// One sentence, such as `--heartbeat-interval takes a whole number of milliseconds: write 100`.
  static String hint(Flag flag, Given said) {
    String right = corrected(flag, said);
    String taken = ConfigValues.called(flag, said) + " takes " + what(flag);
    return right.isEmpty() ? taken : taken + ": write " + right;
  }

  /// The same for a value that was read already and turned out to be none.
  static String hint(ConfigValues values, String name) {
    Flag flag = Objects.requireNonNull(FlagTable.SERVER.find(name), name);
    Given said = values.given(name);
    return hint(flag, said == null ? new Given(Source.FLAG, 0, "") : said);
  }

  static String what(Flag flag) {
    if (flag.name().equals("initial-cluster")) {
      return "name=URL pairs such as m0=http://10.0.0.1:2380, with commas between them";
    }
    List<String> words = words(flag);
    if (!words.isEmpty()) {
      return alternatives(words);
    }
    return switch (flag.type()) {
      case BOOL, IGNORED -> "true or false";
      case INT, INT64, UINT, UINT32, UINT64 ->
          "a whole number" + (flag.unit().isEmpty() ? "" : " of " + flag.unit())
              + (flag.type().min().signum() < 0 ? "" : ", not below 0");
      case DURATION -> "a duration such as 300ms, 5s or 1h30m";
      case URLS -> "URLs such as http://127.0.0.1:2379, several with commas and no spaces";
      case ORIGINS -> "* or origins such as https://example.com:443, with commas between them";
      case SET, LIST -> "a list with commas";
      case GATES -> "features such as InitialCorruptCheck=true, with commas between them";
      default -> "a text";
    };
  }

  private static List<String> words(Flag flag) {
    return switch (flag.type()) {
      case CLUSTER_STATE -> FlagType.CLUSTER_STATES;
      case FALLBACK -> List.of("exit");
      case V2_DEPRECATION -> FlagType.V2_PHASES;
      default -> flag.words();
    };
  }

  static String alternatives(List<String> words) {
    int last = words.size() - 1;
    return last < 1 ? String.join("", words) : String.join(", ", words.subList(0, last)) + " or " + words.get(last);
  }

  /// The first of some repairs that the flag takes; empty when none is.
  private static String corrected(Flag flag, Given said) {
    String bare = unquoted(said.text());
    List<UnaryOperator<String>> repairs = new ArrayList<>(List.of(text -> text));
    switch (flag.type()) {
      case BOOL -> repairs.add(text -> String.valueOf(YamlWords.truth(text.toLowerCase(Locale.ROOT))));
      case INT, INT64, UINT, UINT32, UINT64 -> {
        repairs.add(text -> GROUPED.matcher(text).matches() ? text.replaceAll("[^0-9]", "") : "");
        repairs.add(text -> count(text, flag.unit()));
      }
      case DURATION -> repairs.add(Allowed::duration);
      case URLS -> repairs.add(UrlRepair::list);
      case GATES -> repairs.add(Suggestion::gates);
      default -> repairs.add(text -> String.join("", SimilarNames.bySpelling(text, words(flag))));
    }
    for (UnaryOperator<String> repair : repairs) {
      String text = repair.apply(bare);
      if (!text.isEmpty() && !text.equals(said.text()) && isTaken(flag, text)) {
        return text;
      }
    }
    return "";
  }

  private static boolean isTaken(Flag flag, String text) {
    try {
      Object value = flag.parse(text, flag.defaultValue());
      return flag.words().isEmpty() || flag.words().contains(value.toString());
    } catch (ValueException e) {
      return false;
    }
  }

  /// Without the spaces and quotes that some tools leave around a value.
  static String unquoted(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && GoText.isWrapping(text.charAt(from))) {
      from++;
    }
    while (to > from && GoText.isWrapping(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  /// `8G` in bytes, `1s` in milliseconds: the number alone, if it is whole.
  private static String count(String text, String unit) {
    Matcher amount = AMOUNT.matcher(text);
    if (!amount.matches()) {
      return "";
    }
    BigDecimal number = new BigDecimal(amount.group(1));
    String given = amount.group(2).toLowerCase(Locale.ROOT);
    if (unit.endsWith("bytes")) {
      int power = SIZES.indexOf(given.replaceFirst("i?b?$", ""));
      int counted = unit.startsWith("mega") ? 2 : 0;
      return power < counted ? "" : whole(number.multiply(new BigDecimal(BigInteger.TWO.pow(10 * (power - counted)))));
    }
    String duration = duration(text);
    long perUnit = unit.equals("milliseconds") ? 1_000_000 : unit.equals("seconds") ? 1_000_000_000 : 0;
    try {
      return perUnit == 0 || duration.isEmpty()
          ? ""
          : whole(BigDecimal.valueOf(GoDuration.parse(duration)).divide(BigDecimal.valueOf(perUnit)));
    } catch (ParseException e) {
      return "";
    }
  }

  private static String whole(BigDecimal number) {
    BigDecimal stripped = number.stripTrailingZeros();
    return stripped.scale() > 0 ? "" : stripped.toPlainString();
  }

  /// `5 minutes` as `5m`, `1 d` as `24h`; empty when a part has no unit that we know.
  private static String duration(String text) {
    StringBuilder repaired = new StringBuilder();
    Matcher part = AMOUNT.matcher(text);
    while (part.find()) {
      String unit =
          switch (part.group(2).toLowerCase(Locale.ROOT)) {
            case "ns", "us", "µs", "ms", "s", "m", "h" -> part.group(2).toLowerCase(Locale.ROOT);
            case "msec", "msecs", "millis", "millisecond", "milliseconds" -> "ms";
            case "sec", "secs", "second", "seconds" -> "s";
            case "min", "mins", "minute", "minutes" -> "m";
            case "hr", "hrs", "hour", "hours" -> "h";
            case "d", "day", "days" -> "d";
            default -> "";
          };
      if (unit.isEmpty()) {
        return "";
      }
      boolean days = unit.equals("d");
      repaired
          .append(days ? whole(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(24))) : part.group(1))
          .append(days ? "h" : unit);
    }
    return repaired.toString();
  }
}
