package dev.kvorum.inspect.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Pattern;
import dev.kvorum.api.EtcdException;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegexFilterTest {
  private static final String KELVIN_SIGN = Character.toString(0x212a);
  private static final String SHARES_SLOT_OF_A = Character.toString(0x1061);
  private static final List<String> LETTERS =
      List.of("a", "a", "a", "A", "k", "k", "1", "]", "{", "-", "\n", "Я", "😀", KELVIN_SIGN, SHARES_SLOT_OF_A);
  private static final List<String> ATOMS =
      words("a a k K 1 я 😀 . ^ $ \\b \\d \\W \\p{Lu} [^a] []a] [\\]-k] (?:z{61}|a)");
  private static final List<String> REPETITIONS = words("* + ? *? {0} {2} {1,2} {2,} {0,3}?");
  private static final List<String> SYNTAX = words("| ( ) [ ] { } {01} , - \\ \\x61 \\Q \\E (?i) (?m) (?: [:alpha:]");

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          nginx|redis /pods/redis /pods/REDIS
          (?i)(web|db)-\\d+$ /DB-12 /db-12/x
          \\d{4}[x-z] 12345y 123y
          ^/pods?/[^/]+/web /pod/a/web /pods/a/b/web
          (?i)ключ /КЛЮЧ /клич
          """)
  void usualExpressionsRuleTextsOut(String regex, String match, String other) {
    RegexFilter filter = Objects.requireNonNull(RegexFilterParser.parse(regex, false));

    assertThat(filter.mayMatch(match)).isTrue();
    assertThat(filter.mayMatch(other)).isFalse();
  }

  @SeededTest
  void nestedExpressionsLoseNoMatch(long seed) {
    Random random = new Random(seed);
    compareWithRe2j(random, () -> expression(random, 4));
  }

  @SeededTest
  void oddSyntaxLosesNoMatch(long seed) {
    Random random = new Random(seed);
    List<String> tokens = Stream.of(ATOMS, REPETITIONS, SYNTAX).flatMap(List::stream).toList();
    compareWithRe2j(random, () -> join(random, tokens));
  }

  private static void compareWithRe2j(Random random, Supplier<String> expressions) {
    int ruledOut = 0;
    int count = Tier.count(5_000, 300_000);
    for (int i = 0; i < count; i++) {
      String regex = expressions.get();
      boolean ignoreCase = random.nextBoolean();
      Pattern pattern;
      try {
        pattern = RegexCompiler.compile(regex, ignoreCase);
      } catch (EtcdException invalid) {
        continue;
      }
      RegexFilter filter = RegexFilterParser.parse(regex, ignoreCase);
      for (int texts = 0; filter != null && texts < 20; texts++) {
        String text = join(random, LETTERS);
        if (!filter.mayMatch(text)) {
          assertThat(pattern.matcher(text).find()).as("%s in %s, ignoring case: %s", regex, text, ignoreCase).isFalse();
          ruledOut++;
        }
      }
    }
    assertThat(ruledOut).isGreaterThan(count);
  }

  private static String expression(Random random, int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(5)) {
      case 0 -> pick(random, ATOMS);
      case 1 -> "(" + expression(random, depth - 1) + ")" + pick(random, REPETITIONS);
      case 2 -> "(" + expression(random, depth - 1) + "|" + expression(random, depth - 1) + ")";
      default -> expression(random, depth - 1) + expression(random, depth - 1);
    };
  }

  private static String join(Random random, List<String> parts) {
    return Stream.generate(() -> pick(random, parts)).limit(random.nextInt(8)).collect(Collectors.joining());
  }

  private static String pick(Random random, List<String> parts) {
    return parts.get(random.nextInt(parts.size()));
  }

  private static List<String> words(String text) {
    return List.of(text.split(" "));
  }
}
