package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PasswordChoiceTest {
  private static final Credentials.Password OLD = new Credentials.Password("app", "old");
  private static final Credentials.Password NEW = new Credentials.Password("app", "new");

  private final PasswordChoice choice = new PasswordChoice();

  @Test
  void aRefusedPasswordIsSentRarelyAndAnotherOneAtOnce() {
    int logins = 0;
    long end = TimeUnit.MINUTES.toNanos(1);
    for (long now = 0; now < end; now += 1_000_000) {
      if (choice.next(OLD, now) != null) {
        logins++;
        assertThat(choice.refuse(OLD, now)).isFalse();
      }
    }
    assertThat(logins).isBetween(12, 32);
    choice.refuse(OLD, end);
    assertThat(choice.next(NEW, end)).isEqualTo(NEW);
  }

  @Test
  void theOldPasswordServesUntilTheClusterHasTheNewOne() {
    choice.next(OLD, 0);
    choice.accept(OLD);
    for (int i = 0; i < 2; i++) {
      assertThat(choice.next(NEW, 0)).isEqualTo(NEW);
      assertThat(choice.refuse(NEW, 0)).isTrue();
      assertThat(choice.next(NEW, 0)).isEqualTo(OLD);
      choice.accept(OLD);
    }
    assertThat(choice.next(NEW, 0)).isEqualTo(OLD);
    assertThat(choice.refuse(OLD, 0)).isTrue();
    assertThat(choice.next(NEW, 0)).isEqualTo(NEW);
  }

  @Test
  void theCallsFailIfBothAreRefused() {
    choice.accept(OLD);
    choice.next(NEW, 0);
    assertThat(choice.refuse(NEW, 0)).isTrue();
    assertThat(choice.refuse(OLD, 0)).isFalse();
  }
}
