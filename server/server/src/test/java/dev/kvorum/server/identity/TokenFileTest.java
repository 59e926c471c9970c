package dev.kvorum.server.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Settings;
import dev.kvorum.client.Subscription;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The Java client with a token file, at a whole server.
@Timeout(120)
class TokenFileTest {
  private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

  @TempDir Path directory;
  @AutoClose private final TestIssuer issuer = new TestIssuer();
  private EtcdServer server;
  private Settings settings;
  private Etcd root;

  TokenFileTest() throws IOException {}

  @BeforeEach
  void start() throws Exception {
    Path file = Files.writeString(directory.resolve("identities.yaml"), issuer.identityFile());
    server =
        TestServer.start(
            directory, "--auth-identity-file=" + file, "--bcrypt-cost=4", "--audit-log-path=" + directory + "/audit");
    settings = Settings.of(server.clientUrls().getFirst().toString());
    root = Etcd.connect(settings.user("root", "secret"));
    root.users().add("root", "secret");
    root.users().grantRole("root", "root");
    root.users().addRole("all");
    root.users().grant("all", new Permission(Permission.Access.READ_AND_WRITE, KeyRange.all()));
    for (String user : List.of("orders", "shop")) {
      root.users().addWithoutPassword(user);
      root.users().grantRole(user, "all");
    }
    root.users().enableAuth();
  }

  @AfterEach
  void stop() {
    root.close();
    server.stop();
  }

  private Path writeToken(String subject, long lifeMillis) throws Exception {
    String token = issuer.token(subject, System.currentTimeMillis() + lifeMillis);
    return Files.writeString(directory.resolve("token"), token + "\n");
  }

  @Test
  void aWatchAndALeaseOutlastANewTokenAndNewKeys() throws Exception {
    try (Etcd client = Etcd.connect(settings.tokenFile(writeToken("shop:orders", HOUR_MILLIS)))) {
      Lease lease = client.leases().keep(Duration.ofSeconds(10));
      BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
      Subscription watch =
          client.watch(WatchRequest.of("key"), Runnable::run, changes -> revisions.add(changes.revision()));
      assertThat(root.keys().put("key", "before").revision()).isEqualTo(revisions.take());

      issuer.rotate();
      writeToken("shop:orders", HOUR_MILLIS);
      Await.slowly(
          "the end of the old session",
          () -> client.keys().get("key").isPresent() && watch.disconnections() > 0);
      assertThat(root.keys().put("key", "after").revision()).isEqualTo(revisions.take());
      Await.slowly("a renewal", () -> root.leases().state(lease.id()).left().toSeconds() >= 9);
      assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    }
  }

  @Test
  void aWatchEndsWithItsToken() throws Exception {
    try (Etcd client = Etcd.connect(settings.tokenFile(writeToken("shop:orders", HOUR_MILLIS)))) {
      client.keys().get("key"); // the keys are fetched, and the classes loaded
    }
    try (Etcd client = Etcd.connect(settings.tokenFile(writeToken("shop:orders", 4_000)));
        Watch watch = client.watch(WatchRequest.of("key"))) {
      assertThatThrownBy(watch::next).hasMessageContaining("authentication failed");
    }
  }

  @Test
  void aChangedFileIsUsedAlthoughTheOldTokenIsValidAndTheAuditLogHasBothNames() throws Exception {
    try (Etcd client = Etcd.connect(settings.tokenFile(writeToken("shop:orders", HOUR_MILLIS)))) {
      client.keys().put("key", "1");
      writeToken("shop:other", HOUR_MILLIS);
      String names = "\"user\":\"shop\",\"identity\":\"https://issuer.example#shop:other\"";
      Await.slowly(
          "a put with the new token",
          () -> {
            client.keys().put("key", "2");
            return Files.readAllLines(directory.resolve("audit")).stream()
                .anyMatch(line -> line.contains(names) && line.contains("KV/Put"));
          });
      assertThat(Files.readAllLines(directory.resolve("audit")))
          .anyMatch(line -> line.contains(names) && line.contains("Auth/Authenticate"))
          .noneMatch(line -> line.contains("eyJ"));
    }
  }

  @Test
  void aPrefixEndsWhenItsUserGetsTheRoleRoot() throws Exception {
    try (Etcd client = Etcd.connect(settings.tokenFile(writeToken("shop:other", HOUR_MILLIS)))) {
      client.keys().put("key", "1");
      root.users().grantRole("shop", "root");
      assertThatThrownBy(() -> client.users().list()).hasMessageContaining("authentication failed");
    }
  }

  @Test
  void aMissingFileIsNamed() {
    try (Etcd client = Etcd.connect(settings.tokenFile(directory.resolve("absent")))) {
      assertThatThrownBy(() -> client.keys().get("key")).hasMessageContainingAll("token file", "absent");
    }
  }
}
