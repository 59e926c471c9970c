package dev.kvorum.server.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Clock;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.metrics.Reloadable;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ReloadedIdentitiesTest {
  private static final long END_MILLIS = TimeUnit.DAYS.toMillis(1);

  @TempDir Path directory;
  @AutoClose private final TestIssuer issuer = new TestIssuer();
  private final AtomicLong millis = new AtomicLong();
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return TimeUnit.MILLISECONDS.toNanos(millis.get());
        }

        @Override
        public long wallMillis() {
          return millis.get();
        }
      };
  private ReloadedIdentities identities;

  ReloadedIdentitiesTest() throws IOException {}

  @BeforeEach
  void open() throws IOException {
    identities = new ReloadedIdentities(write(issuer.identityFile()).toString(), clock, Runnable::run);
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("identities.yaml"), text);
  }

  /// The user, or the refusal.
  private CompletableFuture<String> submit(String token) {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    identities.verify(
        token, () -> {},
        Reply.of(known -> outcome.complete(known.user()), why -> outcome.complete(why.code() + " " + why.text())));
    return outcome;
  }

  /// Lets time pass while the token waits for keys.
  private String outcome(String token) {
    CompletableFuture<String> outcome = submit(token);
    passUntil(1_000, outcome::isDone);
    return outcome.join();
  }

  private void passUntil(long stepMillis, BooleanSupplier isDone) {
    Await.until(
        "a reload",
        () -> {
          if (isDone.getAsBoolean()) {
            return true;
          }
          millis.addAndGet(stepMillis);
          identities.reload();
          return false;
        });
  }

  private List<String> failedSettings() {
    return identities.reloadables().stream()
        .filter(setting -> !setting.error().get().isEmpty())
        .map(Reloadable::setting)
        .toList();
  }

  @Test
  void aNameCountsBeforeAPrefixAndARememberedTokenStillExpires() throws Exception {
    String token = issuer.token("shop:orders", END_MILLIS);
    assertThat(outcome(token)).isEqualTo("orders");
    assertThat(outcome(issuer.token("shop:other", END_MILLIS))).isEqualTo("shop");

    millis.set(END_MILLIS - 1);
    assertThat(identities.ofVerifiedToken(token))
        .isEqualTo(new OutsideIdentity(TestIssuer.NAME + "#shop:orders", "orders", false, END_MILLIS));
    millis.set(END_MILLIS);
    assertThat(identities.ofVerifiedToken(token)).isNull();
    assertThat(outcome(token)).contains("expired");
  }

  @Test
  void aNewKeyIsFetchedForItsFirstTokenAndAWithdrawnKeyEndsItsTokens() throws Exception {
    String old = issuer.token("shop:orders", END_MILLIS);
    assertThat(outcome(old)).isEqualTo("orders");
    issuer.rotate();

    assertThat(outcome(issuer.token("shop:orders", END_MILLIS))).isEqualTo("orders");
    assertThat(outcome(old)).startsWith("UNAUTHENTICATED no key of");
  }

  @Test
  void theLastGoodKeysOutlastAnOutage() throws Exception {
    assertThat(outcome(issuer.token("shop:a", END_MILLIS))).isEqualTo("shop");
    issuer.status = 503;
    passUntil(30_000, () -> failedSettings().equals(List.of("issuer-keys")));

    assertThat(outcome(issuer.token("shop:b", END_MILLIS))).isEqualTo("shop");
    issuer.rotate();
    String ofNewKey = issuer.token("shop:c", END_MILLIS);
    assertThat(outcome(ofNewKey)).startsWith("UNAVAILABLE");
    issuer.status = 200;
    passUntil(1_000, () -> failedSettings().isEmpty());
    assertThat(outcome(ofNewKey)).isEqualTo("shop");
  }

  @Test
  void aFloodOfUnknownKeysCostsTheIssuerOneRequestAndDelaysNoKnownKey() throws Exception {
    assertThat(submit(issuer.token("shop:a", END_MILLIS)).get()).isEqualTo("shop");
    String forged;
    try (TestIssuer stranger = new TestIssuer()) {
      forged = stranger.token("shop:a", END_MILLIS);
    }
    List<CompletableFuture<String>> flood = Stream.generate(() -> submit(forged)).limit(1_100).toList();

    assertThat(submit(issuer.token("shop:b", END_MILLIS))).isCompletedWithValue("shop");
    assertThat(flood.getLast().getNow("")).startsWith("UNAVAILABLE");
    passUntil(1_000, () -> flood.stream().allMatch(CompletableFuture::isDone));
    assertThat(flood.getFirst().join()).startsWith("UNAUTHENTICATED");
    assertThat(issuer.fetches).hasValue(2);
  }

  @Test
  void aChangeOfTheFileCountsAtItsSecondReadingAndAnInvalidOneNever() throws Exception {
    String token = issuer.token("shop:orders", END_MILLIS);
    assertThat(outcome(token)).isEqualTo("orders");

    write("issuers: [");
    identities.reload();
    identities.reload();
    assertThat(failedSettings()).containsExactly("auth-identity-file");
    write(issuer.identityFile().replace("user: orders", "user: other"));
    identities.reload();
    assertThat(submit(token)).isCompletedWithValue("orders");
    identities.reload();
    assertThat(submit(token)).isCompletedWithValue("other");
    assertThat(failedSettings()).isEmpty();
  }

  @Test
  void aTokenThatHasWaitedForKeysIsJudgedByThePresentFile() throws Exception {
    assertThat(submit(issuer.token("shop:orders", END_MILLIS)).get()).isEqualTo("orders");
    issuer.rotate();
    CompletableFuture<String> waiting = submit(issuer.token("shop:orders", END_MILLIS));

    write(issuer.identityFile().replace("user: orders", "user: other"));
    identities.reload();
    identities.reload();
    assertThat(waiting).isNotDone();
    passUntil(1_000, waiting::isDone);

    assertThat(waiting).isCompletedWithValue("other");
  }

  @Test
  void aFileOfKeysMustBeValidAtTheStartAndIsFollowed() throws Exception {
    Path file = write(issuer.identityFile().replaceFirst("keys-url: .*", "keys-file: keys.json"));
    Files.writeString(directory.resolve("keys.json"), "{}");
    assertThatThrownBy(() -> new ReloadedIdentities(file.toString(), clock, Runnable::run))
        .hasMessageContaining("keys.json: it is not a JSON Web Key Set");

    Files.writeString(directory.resolve("keys.json"), issuer.keySet());
    identities = new ReloadedIdentities(file.toString(), clock, Runnable::run);
    String old = issuer.token("shop:a", END_MILLIS);
    assertThat(submit(old)).isCompletedWithValue("shop");
    issuer.rotate();
    Files.writeString(directory.resolve("keys.json"), issuer.keySet());
    passUntil(1_000, () -> identities.ofVerifiedToken(old) == null);
    assertThat(outcome(issuer.token("shop:a", END_MILLIS))).isEqualTo("shop");
    assertThat(issuer.fetches).hasValue(0);

    String last = issuer.token("shop:a", END_MILLIS);
    assertThat(outcome(last)).isEqualTo("shop");
    Files.writeString(directory.resolve("keys.json"), "{\"keys\": []}");
    passUntil(1_000, () -> identities.ofVerifiedToken(last) == null);
    assertThat(outcome(last)).startsWith("UNAUTHENTICATED no key of");
  }
}
