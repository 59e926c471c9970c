package dev.kvorum.member.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SimpleTokensTest {
  private static final long LIFE_NANOS = 300;

  private long now = Long.MAX_VALUE - LIFE_NANOS; // it may overflow, as a monotonic clock does
  private final SimpleTokens tokens =
      new SimpleTokens(
          new Clock() {
            @Override
            public long nanos() {
              return now;
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          },
          LIFE_NANOS);

  @Test
  void aTokenLivesAsLongAsItIsUsed() {
    tokens.add("ann", "drawn.7");
    for (int i = 0; i < 5; i++) {
      now += LIFE_NANOS - 1;
      assertThat(tokens.userOf("drawn.7")).isEqualTo("ann");
    }
    now += LIFE_NANOS;
    assertThat(tokens.userOf("drawn.7")).isNull();
  }

  @Test
  void whoIsSignedOutHasNoTokenLeftAndOthersHave() {
    tokens.add("ann", "a.1");
    tokens.add("ann", "b.2");
    tokens.add("bob", "c.3");
    tokens.removeAllOf("ann");
    assertThat(tokens.userOf("a.1")).isNull();
    assertThat(tokens.userOf("b.2")).isNull();
    assertThat(tokens.userOf("c.3")).isEqualTo("bob");
    tokens.clear();
    assertThat(tokens.userOf("c.3")).isNull();
  }

  @Test
  void theFirstLoginAfterABurstRemovesItsExpiredTokens() {
    for (int i = 0; i < 1_000; i++) {
      tokens.add("ann", "drawn." + i);
    }
    now += LIFE_NANOS - 1;
    assertThat(tokens.userOf("drawn.7")).isEqualTo("ann");
    now += 1;

    tokens.add("bob", "late.1000");

    assertThat(tokens.size()).isEqualTo(2);
    assertThat(tokens.userOf("drawn.7")).isEqualTo("ann");
  }

  /// Members may be started with different kinds of tokens.
  @Test
  void aTokenThatEverybodyCouldGuessIsNobodys() {
    tokens.add("root", ".7");
    assertThat(tokens.userOf(".7")).isNull();
  }

  @Test
  void onlyAnEntryToComeCanMakeAnUnknownTokenGood() {
    assertThat(SimpleTokens.mayBeToCome("drawn.7", 7)).as("made by entry 8").isTrue();
    assertThat(SimpleTokens.mayBeToCome("drawn.7", 8)).isFalse();
    for (String none : List.of("", "drawn", "drawn.", "drawn.x", "a.b.7", "drawn.-7", "drawn.99999999999999999999")) {
      assertThat(SimpleTokens.mayBeToCome(none, 0)).as(none).isFalse();
    }
  }

  @Test
  void whatIsDrawnIsSixteenLettersAndNeverTheSame() {
    Random random = new Random(1);
    Set<String> drawn = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      String one = SimpleTokens.draw(random);
      assertThat(one).matches("[a-zA-Z]{16}");
      assertThat(drawn.add(one)).isTrue();
    }
  }
}
