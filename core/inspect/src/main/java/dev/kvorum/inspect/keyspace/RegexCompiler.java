package dev.kvorum.inspect.keyspace;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.kvorum.inspect.common.Inspection;
import java.util.stream.Stream;

/// Compiles a user's regular expression, unless RE2/J would run out of memory or time while it does so.
final class RegexCompiler {
  private static final int ESTIMATE_MAX = 50_000;
  private static final int INSTRUCTIONS_MAX = 2_000;

  /// A counted repetition. It can contain another one only if it follows a group or a quotation.
  private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d{1,4}),?\\}");

  private RegexCompiler() {}

  static Pattern compile(String regex, boolean ignoreCase) {
    requireSmall(estimateInstructions(regex) <= ESTIMATE_MAX);
    try {
      Pattern pattern = Pattern.compile(regex, ignoreCase ? Pattern.CASE_INSENSITIVE : 0);
      requireSmall(pattern.programSize() <= INSTRUCTIONS_MAX);
      return pattern;
    } catch (PatternSyntaxException e) {
      throw Inspection.invalid("invalid regular expression: " + describe(e));
    }
  }

  /// Replaces RE2/J's misleading descriptions. It quotes no part of the pattern, because errors go to the audit log.
  private static String describe(PatternSyntaxException error) {
    String fragment = error.getPattern();
    String description = error.getDescription();
    if (Stream.of("(?=", "(?!", "(?<=", "(?<!").anyMatch(fragment::startsWith)) {
      return "look-around is not supported";
    }
    if (description.endsWith("class range") && (fragment.startsWith("\\p") || fragment.startsWith("\\P"))) {
      return "unknown Unicode class";
    }
    return fragment.equals("stack underflow") ? "unexpected )" : description;
  }

  /// RE2/J writes repetitions out, and has no limit for nested ones. The estimate takes all groups as nested.
  private static double estimateInstructions(String regex) {
    double length = regex.length();
    double copies = 1;
    Matcher repetition = REPETITION.matcher(regex);
    while (repetition.find()) {
      int count = Integer.parseInt(repetition.group(2));
      if (repetition.group(1) == null) {
        length += count;
      } else {
        copies *= Math.max(1, count);
      }
    }
    return length * copies;
  }

  private static void requireSmall(boolean isSmall) {
    if (!isSmall) {
      throw Inspection.invalid("the regular expression is too large; use smaller repetitions, and fewer of groups");
    }
  }
}
