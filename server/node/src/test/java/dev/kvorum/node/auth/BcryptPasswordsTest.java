package dev.kvorum.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Reply;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BcryptPasswordsTest {
  private final BcryptPasswords passwords = new BcryptPasswords(Runnable::run, 4);

  private static <A> A answer(Consumer<Reply<A>> call) {
    AtomicReference<A> answer = new AtomicReference<>();
    call.accept(
        Reply.of(
            answer::set,
            why -> {
              throw why;
            }));
    return Objects.requireNonNull(answer.get());
  }

  private boolean fits(String password, Bytes hash) {
    return answer((Reply<Boolean> reply) -> passwords.check(password, hash, reply));
  }

  /// Out of the database of a real etcd, which takes the longest password for any that begins with it.
  @ParameterizedTest
  @CsvSource({
    "ünï, $2a$04$2zRvxBD7XSQWtsULhGXIIOeUPT4Ouif3V0g9OBAWrZdUEkOzQhhcK, true",
    "uni, $2a$04$2zRvxBD7XSQWtsULhGXIIOeUPT4Ouif3V0g9OBAWrZdUEkOzQhhcK, false",
    "72, $2a$04$kshGNMy4JhNdJMHitygb5uk14DFIXpON8QiiNp2ziSRFykeeLyBXq, true",
    "75, $2a$04$kshGNMy4JhNdJMHitygb5uk14DFIXpON8QiiNp2ziSRFykeeLyBXq, true",
    "71, $2a$04$kshGNMy4JhNdJMHitygb5uk14DFIXpON8QiiNp2ziSRFykeeLyBXq, false",
  })
  void whatEtcdHashedIsChecked(String password, String hash, boolean right) {
    boolean isLength = password.matches("[0-9]+");
    String typed = isLength ? "a".repeat(Integer.parseInt(password)) : password;
    assertThat(fits(typed, Bytes.utf8(hash))).isEqualTo(right);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pw", "a longer one with blanks", "пароль"})
  void whatIsHashedIsRecognizedAndWithASaltOfItsOwn(String password) {
    Bytes hash = answer((Reply<Bytes> reply) -> passwords.hash(password, reply));
    assertThat(hash.toUtf8()).startsWith("$2a$04$").hasSize(60);
    assertThat(fits(password, hash)).isTrue();
    assertThat(fits(password + "x", hash)).isFalse();
    assertThat(answer((Reply<Bytes> reply) -> passwords.hash(password, reply))).isNotEqualTo(hash);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hash", "$2a$04$short"})
  void whoHasNoProperHashHasNoPassword(String hash) {
    assertThat(fits("", Bytes.utf8(hash))).isFalse();
  }

  @Test
  void aCostThatBcryptDoesNotKnowIsTakenForTheDefault() {
    for (long cost : new long[] {0, 3, 32, Long.MAX_VALUE}) {
      BcryptPasswords others = new BcryptPasswords(Runnable::run, cost);
      assertThat(answer((Reply<Bytes> reply) -> others.hash("pw", reply)).toUtf8()).startsWith("$2a$10$");
    }
  }

  /// Log-ins have threads of their own, and when too many wait, only further log-ins hear of it.
  @Test
  void whoComesWhenTooManyWaitIsTurnedAway() {
    BcryptPasswords busy =
        new BcryptPasswords(
            task -> {
              throw new RejectedExecutionException();
            },
            4);
    assertThatThrownBy(() -> answer((Reply<Bytes> reply) -> busy.hash("pw", reply)))
        .hasMessage(EtcdError.TOO_MANY_REQUESTS.message());
  }
}
