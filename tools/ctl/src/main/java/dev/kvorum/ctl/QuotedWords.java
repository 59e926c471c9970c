package dev.kvorum.ctl;

import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.ToolException;
import java.util.ArrayList;
import java.util.List;

/// Splits a line from stdin into words. A quote starts a new word. Single quotes are literal, and double quotes allow
/// Go's escapes. An unclosed quote is skipped.
final class QuotedWords {
  private QuotedWords() {}

  static List<String> of(String line) throws ToolException {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      char c = line.charAt(at);
      int end = c == '"' ? endOfEscaped(line, at) : c == '\'' ? line.indexOf('\'', at + 1) + 1 : endOfPlain(line, at);
      if (end <= at) {
        at++;
        continue;
      }
      String word = line.substring(at, end);
      words.add(c == '"' ? unquoted(word) : c == '\'' ? word.substring(1, word.length() - 1) : word);
      at = end;
    }
    return words;
  }

  /// Behind the quote that ends the one at `start`; 0 when there is none.
  static int endOfEscaped(String line, int start) {
    for (int i = start + 1; i < line.length(); i++) {
      if (line.charAt(i) == '"') {
        return i + 1;
      }
      if (line.charAt(i) == '\\') {
        i++;
      }
    }
    return 0;
  }

  private static int endOfPlain(String line, int start) {
    int end = start;
    while (end < line.length() && !isSpace(line.charAt(end))) {
      end++;
    }
    return end;
  }

  static boolean isSpace(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r' && c != '\13');
  }

  private static String unquoted(String word) throws ToolException {
    try {
      return GoText.unquote(word);
    } catch (BadValueException e) {
      throw new ToolException(ExitStatus.INVALID_INPUT, String.valueOf(e.getMessage()));
    }
  }
}
