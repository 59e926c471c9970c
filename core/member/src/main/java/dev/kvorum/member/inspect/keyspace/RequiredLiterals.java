package dev.kvorum.member.inspect.keyspace;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Strings that every match of a regular expression contains. Testing for them is much quicker than RE2/J.
final class RequiredLiterals {
  /// A plain character, an anchor, a one-character escape or a simple class, and its repetition.
  private static final Pattern ATOM =
      Pattern.compile(
          "\\G(?:(?<plain>[\\w/:=@\" -])|[.^$]|\\\\[dDwWsSbB\\p{Punct}]|\\[\\^?+[^\\[\\]\\\\]+\\])"
              + "(?<repetition>(?:[*+?]|\\{[\\d,]+\\})*)");

  private RequiredLiterals() {}

  /// Reads only up to the first group or other construct that [#ATOM] does not know.
  static List<String> of(String regex) {
    if (regex.contains("|") || regex.contains("(?") || regex.contains("\\Q")) {
      return List.of(); // these can make earlier characters optional
    }
    StringBuilder lines = new StringBuilder();
    Matcher atom = ATOM.matcher(regex);
    while (atom.find()) {
      lines.append(atom.group("plain") != null && atom.group("repetition").isEmpty() ? atom.group() : "\n");
    }
    return lines.toString().lines().filter(literal -> !literal.isEmpty()).distinct().toList();
  }
}
