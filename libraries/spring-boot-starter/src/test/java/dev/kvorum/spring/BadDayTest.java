package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.restrictTo;
import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.Follower;
import dev.kvorum.testing.Await;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.core.env.MapPropertySource;

/// The imports while etcd is away, or refuses.
@EtcdTest(flags = "--bcrypt-cost=4")
@Timeout(60)
class BadDayTest {
  private static final String IMPORT = "spring.config.import=etcd:app/";

  private static Health health(TestApplication app) {
    return Objects.requireNonNull(app.bean(HealthIndicator.class).health());
  }

  @Test
  void aProfileReturnsWithItsPermissionAndIsReportedMeanwhile(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/title", "first");
    etcd.keys().put("app-prod/limit", "1");
    restrictTo(etcd, "app");
    Etcd root = cluster.newClient("root", "s3cret");
    try (var app = start(cluster, IMPORT, "spring.profiles.active=prod", "etcd.user=app", "etcd.password=s3cret")) {
      MeterRegistry meters = new SimpleMeterRegistry();
      app.bean(ClientMetrics.class).bindTo(meters);
      Gauge behind = meters.get("etcd.client.behind").tag("follower", "imports").gauge();
      root.users().revokeRole("app", "app");
      root.keys().put("app/title", "second");
      Await.until("the reason", () -> health(app).getDetails().toString().contains("permission denied"));
      assertThat(health(app).getStatus().getCode()).isEqualTo("DOWN");
      assertThat(behind.value()).isOne();
      assertThat(app.property("limit")).isEqualTo("1");

      root.users().grantRole("app", "app");
      root.keys().put("app-prod/limit", "2");
      Await.until("the profile", () -> "2".equals(app.property("limit")));
      assertThat(app.property("title")).isEqualTo("second");
      Await.until("health", () -> health(app).getStatus().getCode().equals("UP") && behind.value() == 0);
    }
  }

  @Test
  void theImportsFollowANewPasswordButNotOneThatTheyContain(EtcdCluster cluster, Etcd etcd, @TempDir Path directory)
      throws Exception {
    etcd.keys().put("app/etcd/password", "only for the bean");
    restrictTo(etcd, "app/");
    Path file = Files.writeString(directory.resolve("a.properties"), IMPORT + "\netcd.user=app\netcd.password=s3cret");
    try (var app = start(cluster, "spring.config.location=" + file)) {
      app.context().getEnvironment().getPropertySources().addAfter(
          "position of etcd:app/", new MapPropertySource("rotated", Map.of("etcd.password", "second")));
      Etcd root = cluster.newClient("root", "s3cret");
      root.users().changePassword("app", "second");
      root.keys().put("app/a", "1");
      assertThat(app.nextChange()).containsExactly("a");
    }
  }

  @Test
  void anOptionalImportCanNeedEtcd(EtcdCluster cluster, EtcdMember member) {
    String optional = "spring.config.import=optional:etcd:app/";
    start(cluster, optional, "etcd.config.fail-fast=true").close();
    member.kill();
    assertThatThrownBy(() -> start(cluster, optional, "etcd.config.fail-fast=true", "etcd.timeout=50ms"))
        .hasMessageContaining("Cannot import optional:etcd:app/");
  }

  @Test
  void aStartWithoutEtcdHasTheLastValidPropertiesAndCatchesUp(
      EtcdCluster cluster, EtcdMember member, @TempDir Path directory) throws Exception {
    String file = "etcd.cache-file=" + directory.resolve("cache");
    member.client().keys().put("app/a", "1");
    try (var app = start(cluster, IMPORT, file)) {
      member.client().keys().put("app/a", "2");
      app.nextChange();
      member.client().keys().put("app/spring.profiles.active", "invalid");
      Await.until("the invalid key", () -> !app.bean(Imports.class).invalid().isEmpty());
      member.client().keys().delete(KeyRange.prefix("app/"));
      app.nextChange();
    }
    member.client().keys().put("app/a", "3");
    member.kill();
    try (var app = start(cluster, IMPORT, file, "etcd.timeout=500ms")) {
      assertThat(app.property("a")).isEqualTo("2");
      Await.until("the report", () -> app.bean(Follower.class).whyBehind().isPresent());
      member.restart();
      assertThat(app.nextChange()).containsExactly("a");
      assertThat(app.property("a")).isEqualTo("3");
    }
  }

  @Test
  void aDamagedFileMattersOnlyWithoutEtcd(EtcdCluster cluster, EtcdMember member, @TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("cache"), "damaged");
    member.client().keys().put("app/a", "1");
    start(cluster, IMPORT, "etcd.cache-file=" + file).close();
    member.kill();
    start(cluster, IMPORT, "etcd.cache-file=" + file, "etcd.timeout=50ms").close();
    Files.writeString(file, "damaged");
    assertThatThrownBy(() -> start(cluster, IMPORT, "etcd.cache-file=" + file, "etcd.timeout=50ms"))
        .hasMessageContainingAll("Cannot import etcd:app/", "it is damaged");
  }
}
