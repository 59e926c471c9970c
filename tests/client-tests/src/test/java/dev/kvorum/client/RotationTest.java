package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Passwords from a supplier. A new password ends the tokens of its user.
@Timeout(60)
class RotationTest {
  private final Kvorum server = Kvorum.builder().flag("bcrypt-cost", "4").start();
  private final AtomicReference<Supplier<String>> password = new AtomicReference<>(() -> "first");
  private final Etcd app = Etcd.connect(Settings.of(Endpoints.of(server)).user("app", this::ask));
  private final Users users;

  RotationTest() {
    for (String name : List.of("root", "app")) {
      server.client().users().add(name, "first");
      server.client().users().grantRole(name, "root");
    }
    server.client().users().enableAuth();
    users = server.newClient("root", "first").users();
  }

  private String ask() {
    return Objects.requireNonNull(password.get()).get();
  }

  @AfterEach
  void close() {
    app.close();
    server.close();
  }

  @Test
  void aLeaseAndAWatchOutlastARotationInEitherOrder() throws Exception {
    Lease lease = app.leases().keep(Duration.ofMinutes(1));
    Watch watch = app.watch(KeyRange.of("a"));
    users.changePassword("app", "second");
    assertThatThrownBy(() -> app.keys().get("a")).hasMessageContaining("authentication failed");
    password.set(() -> "second");
    app.keys().run(Put.of("a", "1").lease(lease));

    password.set(() -> "third");
    users.changePassword("app", "second");
    app.leases().renew(lease.id());
    users.changePassword("app", "third");
    app.keys().put("a", "2");

    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    assertThat(List.of(watch.next(), watch.next())).allMatch(changes -> changes.events().size() == 1);
  }

  @Test
  void aSupplierThatThrowsFailsTheCallsOnlyWithoutAnEarlierPassword() {
    Supplier<String> sealed = () -> {
      throw new IllegalStateException("the vault is sealed");
    };
    password.set(sealed);
    assertThatThrownBy(() -> app.keys().get("a")).isInstanceOf(NotDoneException.class).hasMessageContaining("sealed");
    password.set(() -> "first");
    app.keys().put("a", "1");
    password.set(sealed);
    users.changePassword("app", "first");
    assertThat(app.keys().get("a")).isPresent();
  }

  @Test
  void aSupplierThatHangsOnlyDelaysTheLogin() {
    CompletableFuture<String> late = new CompletableFuture<>();
    app.keys().put("a", "1");
    password.set(late::join);
    users.changePassword("app", "first");
    assertThat(app.keys().get("a")).isPresent();
    late.complete("first");
  }

  @Test
  void aCallDuringThePauseAfterARefusalNamesThatRefusal() {
    password.set(() -> "wrong");
    Keys impatient = app.keys().withTimeout(Duration.ofMillis(50));
    Await.until("a pause", () -> {
      String message = String.valueOf(catchThrowable(() -> impatient.get("a")).getMessage());
      return message.contains("the login has not finished") && message.contains("authentication failed");
    });
    password.set(() -> "first");
    assertThat(app.keys().get("a")).isEmpty();
  }
}
