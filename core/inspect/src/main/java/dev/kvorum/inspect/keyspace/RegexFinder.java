package dev.kvorum.inspect.keyspace;

import com.google.re2j.Matcher;
import dev.kvorum.env.Clock;
import dev.kvorum.env.NativeText;
import dev.kvorum.inspect.common.Inspection;
import org.jspecify.annotations.Nullable;

/// Finds a regular expression with RE2/J, which does not backtrack. As in Go, each byte that is not UTF-8 matches as
/// U+FFFD.
final class RegexFinder implements Finder {
  /// For one text. Linear time is still long for a large pattern in a large value.
  private static final long MILLIS_MAX = 1_000;

  private static final int UNTIMED_BYTES_MAX = 4 << 10;

  private final Matcher matcher;
  private final @Nullable RegexFilter filter;
  private final Clock clock;

  RegexFinder(String regex, boolean ignoreCase, Clock clock) {
    this.matcher = RegexCompiler.compile(regex, ignoreCase).matcher("");
    this.filter = RegexFilterParser.parse(regex, ignoreCase);
    this.clock = clock;
  }

  @Override
  public @Nullable Found find(byte[] bytes) {
    String lossless = NativeText.decode(bytes);
    String text = NativeText.printable(lossless);
    CharSequence input =
        bytes.length <= UNTIMED_BYTES_MAX ? text : new TimedText(text, new PageBudget(clock, MILLIS_MAX));
    if (filter != null && !filter.mayMatch(input)) {
      return null;
    }
    matcher.reset(input);
    if (!matcher.find()) {
      return null;
    }
    return new Found(byteOffset(lossless, matcher.start()), byteOffset(lossless, matcher.end()));
  }

  private static int byteOffset(String lossless, int index) {
    return NativeText.encode(lossless.substring(0, index)).length;
  }

  /// RE2/J has no timeout, so the text ends the search.
  private record TimedText(String text, PageBudget budget) implements CharSequence {
    @Override
    public char charAt(int index) {
      budget.spend(1);
      if (budget.isUsedUp()) {
        throw Inspection.invalid(
            "the pattern takes too long on a text of " + length() + " characters; use a simpler pattern");
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.substring(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
