package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.Follower;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.integration.leader.DefaultCandidate;

/// A second run, bean, role or change works as the first one did.
@EtcdTest
@Timeout(60)
class SecondTimeTest {
  private static final String IMPORT = "spring.config.import=optional:etcd:app/";

  @ConfigurationProperties("db.main")
  static class Database {
    volatile String url = "";

    public void setUrl(String url) {
      this.url = url;
    }
  }

  @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
  static class Cloud {
    @Bean
    @ConfigurationProperties("db.archive")
    Database archive() {
      return new Database();
    }
  }

  private static TestApplication startCloud(EtcdMember member) {
    return startCloud(member, "15s");
  }

  private static TestApplication startCloud(EtcdMember member, String timeout) {
    return start(member.endpoint(), context -> context.registerBean(Cloud.class), IMPORT, "etcd.timeout=" + timeout);
  }

  /// As Spring Cloud's restart endpoint does it.
  @Test
  void anApplicationRunsAgainWithItsEnvironment(EtcdMember member, Etcd etcd) {
    SpringApplication application = new SpringApplication(TestApplication.Starter.class);
    for (int run = 0; run < 3; run++) {
      etcd.keys().put("app/atStart", "" + run);
      try (var context = application.run("--" + IMPORT, "--etcd.endpoints=" + member.endpoint())) {
        ConfigurableEnvironment environment = context.getEnvironment();
        assertThat(environment.getProperty("atStart")).isEqualTo("" + run);
        etcd.keys().put("app/atStart", "later");
        Await.until("the change", () -> "later".equals(environment.getProperty("atStart")));
        application.setEnvironment(environment);
      }
    }
  }

  @Test
  void aBeanFollowsThePrefixOfItsMethod(EtcdMember member, Etcd etcd) throws Exception {
    try (var app = startCloud(member)) {
      etcd.keys().put("app/db/archive/url", "new");
      app.nextChange();
      assertThat(app.bean(Database.class).url).isEqualTo("new");
    }
  }

  @Test
  void anErrorOfAListenerEndsNothing(EtcdMember member, Etcd etcd) throws Exception {
    try (var app = startCloud(member)) {
      app.context().addApplicationListener(event -> {
        if (event instanceof EnvironmentChangeEvent) {
          throw new NoClassDefFoundError("expected by the test");
        }
      });
      for (String name : List.of("a", "b")) {
        etcd.keys().put("app/" + name, "1");
        assertThat(app.nextChange()).containsExactly(name);
      }
    }
  }

  @Test
  void aListenerThatBlocksIsReportedUntilItReturns(EtcdMember member, Etcd etcd) throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (var app = startCloud(member, "1s")) {
      Follower imports = app.bean(Follower.class);
      app.context().addApplicationListener(event -> {
        if (event instanceof EnvironmentChangeEvent) {
          release.join();
        }
      });
      try {
        etcd.keys().put("app/a", "1");
        Await.until("the report", () -> imports.whyBehind().toString().contains("has not ended"));
        etcd.keys().put("app/b", "1");
      } finally {
        release.complete(null);
      }
      Await.until("the next change", () -> "1".equals(app.property("b")) && imports.whyBehind().isEmpty());
    }
  }

  @Test
  void aDeletedLogLevelIsReset(EtcdMember member, Etcd etcd) throws Exception {
    etcd.keys().put("app/logging/level/test.early", "debug");
    try (var app = startCloud(member)) {
      LoggingSystem logging = app.bean(LoggingSystem.class);
      logging.setLogLevel("test.own", LogLevel.ERROR);
      List<String> names = List.of("test.early", "test.own", "org.hibernate.SQL");
      Function<String, @Nullable LogLevel> level =
          name -> Objects.requireNonNull(logging.getLoggerConfiguration(name)).getConfiguredLevel();
      etcd.namespace("app/logging/level/").keys().run(Txn.of(Put.of("test.own", "debug"), Put.of("sql", "debug")));
      app.nextChange();
      assertThat(names.stream().map(level)).containsOnly(LogLevel.DEBUG);
      etcd.keys().delete(KeyRange.prefix("app/"));
      app.nextChange();
      assertThat(names.stream().map(level)).containsExactly(null, LogLevel.ERROR, null);
    }
  }

  @ParameterizedTest
  @CsvSource({"cleanup, 2", "billing, 1"})
  void theRoleOfThePropertyHasOneCandidateBesideAnInitiatorBean(String role, int count, EtcdMember member, Etcd etcd) {
    EtcdLeaderInitiator own =
        new EtcdLeaderInitiator(etcd, "leaders/", new DefaultCandidate("a", role), Duration.ofSeconds(10));
    try (var app =
        start(
            member.endpoint(), context -> context.registerBean(EtcdLeaderInitiator.class, () -> own),
            "etcd.leader.role=billing")) {
      assertThat(app.bean(EtcdLeaderInitiator.class)).isSameAs(own);
      Collection<EtcdLeaderInitiator> all = app.context().getBeansOfType(EtcdLeaderInitiator.class).values();
      assertThat(all).hasSize(count).anyMatch(each -> "billing".equals(each.getContext().getRole()));
      Await.until("all lead", () -> all.stream().allMatch(each -> each.getContext().isLeader()));
    }
  }
}
