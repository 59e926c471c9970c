package dev.kvorum.server.config;

import java.util.List;

/// Finds hard-to-see mistakes near a line with a YAML syntax error. The class is loaded only for a refusal.
final class YamlSlip {
  private static final int LINES_ABOVE = 4;

  private YamlSlip() {}

  /// @param line where the parser stopped, from 1; the slip may be some lines above
  /// @return what to do, empty when there is no suggestion
  static String hint(String text, int line) {
    List<String> lines = text.lines().toList();
    for (int at = Math.max(1, line - LINES_ABOVE); at <= Math.min(line, lines.size()); at++) {
      String mend = mend(lines.get(at - 1));
      if (!mend.isEmpty()) {
        return "line " + at + " " + mend;
      }
    }
    return line > 1 && line <= lines.size() && isBelowValue(lines.get(line - 1), lines.get(line - 2))
        ? "line " + line + " is indented, though the line above has its value: begin both alike"
        : "";
  }

  /// Keys go deeper only below one that ends with its colon.
  private static boolean isBelowValue(String line, String above) {
    return indent(line).length() > indent(above).length() && above.matches("\\s*[\\w.-]+:\\s+[^\\s#].*");
  }

  private static String indent(String line) {
    return line.substring(0, line.length() - line.stripLeading().length());
  }

  private static String mend(String line) {
    if (line.chars().anyMatch(c -> c != ' ' && Character.getType(c) == Character.SPACE_SEPARATOR)) {
      return "has a no-break space, which separates nothing: type a plain one";
    }
    if (line.strip().startsWith("//")) {
      return "looks like a comment, which begins with #";
    }
    if (line.startsWith("```")) {
      return "is not part of the configuration: leave it out";
    }
    return indent(line).contains("\t") ? "begins with a tab: indent with spaces" : "";
  }
}
