package dev.kvorum.member.inspect.keyspace;

import com.google.re2j.Matcher;
import dev.kvorum.env.Clock;
import dev.kvorum.member.inspect.Inspection;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Finds a regular expression with RE2/J, which does not backtrack.
final class RegexFinder implements Finder {
  /// For one text. Linear time is still long for a large pattern in a large value.
  private static final long MILLIS_MAX = 1_000;

  private static final int UNTIMED_BYTES_MAX = 4 << 10;

  /// Stands for a byte that is not UTF-8. It has one byte too, so that offsets stay right.
  private static final char SUBSTITUTE = 0x1a;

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
    String text = decode(bytes);
    CharSequence input =
        bytes.length <= UNTIMED_BYTES_MAX ? text : new TimedText(text, new PageBudget(clock, MILLIS_MAX));
    if (filter != null && !filter.mayMatch(input)) {
      return null;
    }
    matcher.reset(input);
    return matcher.find() ? new Found(byteOffset(text, matcher.start()), byteOffset(text, matcher.end())) : null;
  }

  private static int byteOffset(String text, int index) {
    return text.substring(0, index).getBytes(StandardCharsets.UTF_8).length;
  }

  private static String decode(byte[] bytes) {
    String lenient = new String(bytes, StandardCharsets.UTF_8);
    if (lenient.indexOf(0xfffd) < 0) {
      return lenient;
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, out, true).isError()) {
      in.position(in.position() + 1);
      out.put(SUBSTITUTE);
    }
    return out.flip().toString();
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
