package dev.kvorum.inspect.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.testing.SeededTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FinderTest {
  private static Finder finder(String pattern, boolean isRegex, long clockStepNanos) {
    return Finder.of(
        SearchRequest.newBuilder()
            .setPattern(ByteString.copyFromUtf8(pattern))
            .setIsRegex(isRegex)
            .setIgnoreCase(true)
            .build(),
        new SteppedClock(clockStepNanos));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @SeededTest
  void aLiteralIsFoundWhereIndexOfFindsIt(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 5_000; i++) {
      String text = Long.toBinaryString(random.nextLong());
      String pattern = Integer.toBinaryString(random.nextInt(512));
      int at = text.indexOf(pattern);

      assertThat(finder(pattern, false, 0).find(utf8(text)))
          .isEqualTo(at < 0 ? null : new Finder.Found(at, at + pattern.length()));
    }
  }

  @SeededTest
  void anExpressionIsFoundOrRefusedAsByRe2j(long seed) {
    Random random = new Random(seed);
    List<String> tokens =
        List.of("a a a k k K 1 . ^ $ * + ? | ( ) [ ] { } {0} {1,2} , - \\ \\d \\x61 \\Q \\E (?i) [^a]".split(" "));
    for (int i = 0; i < 20_000; i++) {
      String regex = join(random, tokens);
      String text = join(random, List.of("a", "a", "A", "k", "1", "]", "{", Character.toString(0x212a)));
      try {
        boolean matches = Pattern.compile(regex, Pattern.CASE_INSENSITIVE).matcher(text).find();
        assertThat(finder(regex, true, 0).find(utf8(text)) != null).as("%s in %s", regex, text).isEqualTo(matches);
      } catch (PatternSyntaxException invalid) {
        assertThatThrownBy(() -> finder(regex, true, 0)).isInstanceOf(EtcdException.class);
      }
    }
  }

  private static String join(Random random, List<String> parts) {
    return random.ints(1L + random.nextInt(6), 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
  }

  @Test
  void offsetsAreBytesAlsoInBinaryText() {
    byte[] text = utf8("😀???ÄPFEL.?");
    text[4] = (byte) 0xff;
    text[5] = (byte) 0xe2;
    text[6] = (byte) 0x82;

    assertThat(finder("äpfel.", false, 0).find(text)).isEqualTo(new Finder.Found(7, 14));
    assertThat(finder("p\\w+", true, 0).find(text)).isEqualTo(new Finder.Found(9, 13));
  }

  @Test
  void aByteThatIsNotUtf8MatchesAsTheReplacementCharacter() {
    byte[] text = utf8("a?" + Character.toString(0xfffd) + "b");
    text[1] = (byte) 0xff;

    assertThat(finder("[^\\x00-\\x7f]", true, 0).find(text)).isEqualTo(new Finder.Found(1, 2));
    assertThat(finder("\\x{fffd}+", true, 0).find(text)).isEqualTo(new Finder.Found(1, 5));
    assertThat(finder("[[:cntrl:]]", true, 0).find(text)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "a), unexpected )",
    "(?<!a)b, look-around is not supported",
    "a(?=b), look-around is not supported",
    "\\p{Foo}, unknown Unicode class",
    "\\p{L}(a, missing closing )",
    "[z-a], invalid character class range"
  })
  void aSyntaxErrorIsNamedWithoutThePattern(String pattern, String reason) {
    assertThatThrownBy(() -> RegexCompiler.compile(pattern, false))
        .hasMessageEndingWith("invalid regular expression: " + reason);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(a+)+$", "(a|aa)*b", "(.*a){20}b", "\\w{8}-\\w{4}-\\w{4}-\\w{4}-\\w{12}", "(\\d{1,3}\\.){3}\\d{1,3}",
        "[а-я一-龥]", "app-日本", "\\p{Cyrillic}", "[^a!]", "web-日本[0-9]"
      })
  void usualAndBacktrackingPatternsEnd(String pattern) {
    assertThat(finder(pattern, true, 0).find(utf8("a".repeat(5_000) + "!"))).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{1000}){1000}){1000}", "((a{1000,}){1,1000}){1000,}", "a{999}\\Q\\E{999}\\Q\\E{999}", "(ab?){1000}",
        "([(]a{999}){999}", "(a{999}\\(b){999}", "(a{999}[(]b){999}", "a{999}(?i){999}(?i){999}"
      })
  void patternsThatWouldNotFinishCompilingAreRefused(String pattern) {
    assertThatThrownBy(() -> finder(pattern, true, 0)).hasMessageContaining("too large");
  }

  /// RE2/J before 1.9 loops for ever on U+1C80 to U+1C88.
  @Test
  void theCaseOfEveryCharacterCanBeIgnored() {
    assertThat(finder("[B-\\x{10ffff}]", true, 0).find(utf8("1A"))).isEqualTo(new Finder.Found(1, 2));
    for (int letter = 0x1c80; letter <= 0x1c88; letter++) {
      String text = Character.toString(letter);
      assertThat(finder(text, true, 0).find(utf8("1" + text))).isEqualTo(new Finder.Found(1, 4));
    }
  }

  /// The first search is stopped in the filter. The second passes the filter at once, and is stopped in RE2/J.
  @ParameterizedTest
  @ValueSource(strings = {"a*[bc]", "a+"})
  void aSlowSearchInOneValueIsStopped(String pattern) {
    Finder finder = finder(pattern, true, TimeUnit.SECONDS.toNanos(1));

    assertThatThrownBy(() -> finder.find(utf8("a".repeat(1_500_000)))).hasMessageContaining("takes too long");
  }
}
