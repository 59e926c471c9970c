package dev.kvorum.server.config;

import dev.kvorum.env.ByteSize;
import dev.kvorum.env.DurationText;
import dev.kvorum.env.GoDuration;
import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Describes the valid values of a setting after an invalid one, and suggests a spelling if the intent is clear.
///
/// The class is loaded only for a refusal.
final class Allowed {
  private static final Pattern GROUPED =
      Pattern.compile("[0-9]{1,3}([,.' \\u00a0\\u202f])[0-9]{3}(?:\\1[0-9]{3})*");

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
      case DURATION_WITH_DAYS -> "a duration such as 500ms, 30s, 12h or 7d";
      case SIZE -> "a size such as 65536, 64Mi or 2GB";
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
    try {
      return switch (unit) {
        case "bytes" -> whole(ByteSize.parse(text), 1);
        case "megabytes" -> whole(ByteSize.parse(text), 1 << 20);
        case "milliseconds" -> whole(DurationText.parse(text), TimeUnit.MILLISECONDS.toNanos(1));
        case "seconds" -> whole(DurationText.parse(text), TimeUnit.SECONDS.toNanos(1));
        default -> "";
      };
    } catch (ParseException e) {
      return "";
    }
  }

  private static String whole(long amount, long unit) {
    return amount % unit == 0 ? Long.toString(amount / unit) : "";
  }

  /// `5 minutes` as `5m`, `1 d` as `24h`; empty when it is no duration.
  private static String duration(String text) {
    try {
      return GoDuration.format(DurationText.parse(text)).replace("m0s", "m").replace("h0m", "h");
    } catch (ParseException e) {
      return "";
    }
  }
}
