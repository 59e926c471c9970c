package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.restrictTo;
import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;

@EtcdTest(flags = "--bcrypt-cost=4")
@Timeout(60)
class ImportTest {
  private static final String IMPORT = "spring.config.import=etcd:app/";

  @Test
  void theEnvironmentFollowsAPrefixEvenWithCachedNames(EtcdCluster cluster, Etcd etcd) throws Exception {
    for (String key : List.of("pool/size", "old", "same", "routes[/a/b]")) {
      etcd.keys().put("team/app/" + key, "1");
    }
    try (var app = start(cluster, IMPORT, "etcd.namespace=team/")) {
      ConfigurationPropertyCaching.get(app.context().getEnvironment()).enable();
      assertThat(app.property("pool.size")).isEqualTo("1");
      assertThat(app.property("routes[/a/b]")).isEqualTo("1");
      assertThat(app.property("max-wait")).isNull();
      etcd.namespace("team/app/")
          .keys()
          .run(Txn.when().then(Put.of("pool/size", "2"), Put.of("maxWait", "3"), Delete.of("old")));
      assertThat(app.nextChange()).containsExactly("maxWait", "old", "pool.size");
      assertThat(Stream.of("pool.size", "max-wait", "old").map(app::property)).containsExactly("2", "3", null);
    }
  }

  @Test
  void aValueLosesTheLineBreakThatEchoAdds(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/title", "Sales\n");
    try (var app = start(cluster, IMPORT)) {
      assertThat(app.property("title")).isEqualTo("Sales");
    }
  }

  @Test
  void textInOtherEncodingsIsNotGarbled(EtcdCluster cluster, Etcd etcd) {
    List<Charset> charsets = List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16);
    for (Charset charset : charsets) {
      etcd.keys().put(Bytes.of("app/" + charset), Bytes.of("Zürich\r\n".getBytes(charset)));
    }
    etcd.keys().put(Bytes.of("app/größe".getBytes(StandardCharsets.ISO_8859_1)), Bytes.of("1"));
    try (var app = start(cluster, IMPORT)) {
      assertThat(charsets).extracting(charset -> app.property(charset.name())).containsOnly("Zürich");
      assertThat(app.property("größe")).isEqualTo("1");
    }
  }

  @Test
  void aSyntaxErrorNamesItsLineWithoutQuotingIt(EtcdCluster cluster, Etcd etcd) {
    etcd.keys().put("db.yaml", "db:\n  password: @secret");
    assertThatThrownBy(() -> start(cluster, "spring.config.import=etcd:db.yaml"))
        .hasMessageContaining("line 2")
        .hasMessageNotContaining("secret")
        .rootCause()
        .hasMessageNotContaining("secret");
  }

  @Test
  void profilesOverrideInOrderAndTheirFilesCanHoldTheSettings(EtcdCluster cluster, Etcd etcd, @TempDir Path dir)
      throws Exception {
    Files.writeString(dir.resolve("application.properties"), IMPORT + "\na=file");
    Files.writeString(dir.resolve("application-prod.properties"), "etcd.namespace=n/\nb=prod file\nc=prod file");
    for (String key : List.of("app/a", "app/b", "app/c", "app-prod/c", "app-dev/a")) {
      etcd.keys().put("n/" + key, key);
    }
    try (var app = start(cluster, "spring.config.location=" + dir + "/", "spring.profiles.active=prod,eu")) {
      assertThat(Stream.of("a", "b", "c").map(app::property)).containsExactly("app/a", "prod file", "app-prod/c");
      etcd.keys().put("n/app-eu/c", "eu");
      app.nextChange();
      assertThat(app.property("c")).isEqualTo("eu");
    }
  }

  @Test
  void documentsAreReadAsFilesAre(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("plain", "city=Tromsø");
    etcd.keys().put("app-prod.yaml", "  region: eu\n  zone: |\n    7\n");
    etcd.keys().put("app.yaml", """
        hosts: [a, b]
        max-size: 1
        ---
        spring.config.activate.on-profile: prod & !dev
        hosts: [c]
        maxSize: 2
        ---
        spring.config.activate.on-profile: dev
        max-size: 3
        ---
        spring.config.activate.on-cloud-platform: heroku
        max-size: 4
        """);
    try (var app =
        start(cluster, "spring.config.import=etcd:app.yaml,etcd:plain[.properties]", "spring.profiles.active=prod")) {
      assertThat(Stream.of("city", "zone", "max-size").map(app::property)).containsExactly("Tromsø", "7\n", "2");
      assertThat(Binder.get(app.context().getEnvironment()).bind("hosts", String[].class).get()).containsExactly("c");
      etcd.keys().delete("plain");
      assertThat(app.nextChange()).containsExactly("city");
    }
  }

  @Test
  void documentsCanBeAddedAndRemoved(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app.yaml", "a: 1");
    try (var app = start(cluster, "spring.config.import=etcd:app.yaml")) {
      etcd.keys().put("app.yaml", "a: 1\n---\na: 2\n---\na: 3");
      app.nextChange();
      assertThat(app.property("a")).isEqualTo("3");
      etcd.keys().put("app.yaml", "a: 1");
      assertThat(app.nextChange()).containsExactly("a");
      assertThat(app.property("a")).isEqualTo("1");
    }
  }

  @Test
  void theLayoutAndThePrecedenceOfConsulAreKept(EtcdCluster cluster, Etcd etcd, @TempDir Path dir) throws Exception {
    String imports = "spring.config.import=etcd:config/application/,etcd:config/app/";
    Files.writeString(dir.resolve("application.properties"), imports);
    etcd.keys().put("config/application/data", "{a: 1, b: 1, c: 1, d: 1}");
    etcd.keys().put("config/app/data", "{b: 2, c: 2, d: 2}");
    etcd.keys().put("config/application,prod/data", "{c: 3, d: 3}");
    etcd.keys().put("config/app,prod/data", "{d: 4}");
    try (var app =
        start(
            cluster, "spring.config.location=" + dir + "/", "spring.profiles.active=prod", "etcd.config.format=YAML",
            "etcd.config.profile-separator=,")) {
      assertThat(Stream.of("a", "b", "c", "d").map(app::property)).containsExactly("1", "2", "3", "4");
    }
  }

  @Test
  void anInvalidDocumentDoesNotHoldUpTheOtherImports(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("shared.yaml", "b: 1");
    etcd.keys().put("app/a", "1");
    try (var app = start(cluster, IMPORT + ",etcd:shared.yaml")) {
      etcd.keys().run(Txn.of(Put.of("shared.yaml", "b: ["), Put.of("app/a", "2")));
      assertThat(app.nextChange()).containsExactly("a");
      assertThat(app.property("b")).isEqualTo("1");
    }
  }

  @Test
  void changesArriveAfterARestartOfEtcd(EtcdCluster cluster, EtcdMember member, Etcd etcd) throws Exception {
    etcd.keys().put("app/a", "1");
    try (var app = start(cluster, IMPORT)) {
      etcd.keys().put("app/a", "2");
      app.nextChange();
      member.kill();
      assertThat(app.property("a")).isEqualTo("2");
      member.restart();
      member.client().keys().repeating().put("app/b", "1");
      assertThat(app.nextChange()).containsExactly("b");
    }
  }

  @Test
  void anInvalidImportStopsTheStart(EtcdCluster cluster, Etcd etcd) {
    etcd.keys().put("broken.yaml", "a: [");
    etcd.keys().put("scalar.yaml", "a=1");
    etcd.keys().put("profiles/spring.profiles.active", "prod");
    etcd.keys().put("twice/a/b", "1");
    etcd.keys().put("twice/a.b", "2");
    Map.of(
            "etcd:app", "name a prefix",
            "etcd://host/app/", "Hosts belong in etcd.endpoints",
            "etcd:missing/", "'etcd:missing/' cannot be found",
            "optional:etcd:broken.yaml", "broken.yaml",
            "etcd:scalar.yaml", "not a mapping",
            "etcd:profiles/", "spring.profiles.active cannot be set in etcd",
            "etcd:twice/", "two keys define the property a.b")
        .forEach(
            (location, message) ->
                assertThatThrownBy(() -> start(cluster, "spring.config.import=" + location))
                    .hasMessageContaining(message));
  }

  @Test
  void onlyAnOptionalImportStartsWithoutEtcdAndCatchesUp(EtcdCluster cluster, EtcdMember member) throws Exception {
    member.client().keys().put("app/a", "1");
    member.kill();
    assertThatThrownBy(() -> start(cluster, IMPORT, "etcd.timeout=50ms"))
        .hasMessageContaining("Cannot import etcd:app/ from [" + member.endpoint());
    try (var app = start(cluster, "spring.config.import=optional:etcd:app/", "etcd.timeout=300ms")) {
      assertThat(app.property("a")).isNull();
      member.restart();
      assertThat(app.nextChange()).containsExactly("a");
    }
  }

  @Test
  void onlyTheDeclaredLocationNeedsAPermission(EtcdCluster cluster, Etcd etcd) {
    etcd.keys().put("app/a", "1");
    restrictTo(etcd, "app/");
    try (var app = start(cluster, IMPORT, "etcd.user=app", "etcd.password=s3cret")) {
      assertThat(app.property("a")).isEqualTo("1");
      assertThat(app.bean(EtcdProperties.class) + " " + ClientFactory.of(app.context().getEnvironment()))
          .doesNotContain("s3cret");
    }
    assertThatThrownBy(
            () -> start(cluster, "spring.config.import=optional:etcd:other/", "etcd.user=app", "etcd.password=s3cret"))
        .hasMessageContainingAll("etcd:other/", "permission denied");
  }

  @Test
  void aRestartedContextCatchesUp(EtcdCluster cluster, Etcd etcd) throws Exception {
    try (var app = start(cluster, "spring.config.import=optional:etcd:app/", "spring.main.lazy-initialization=true")) {
      app.context().stop();
      etcd.keys().put("app/a", "1");
      app.context().start();
      assertThat(app.nextChange()).containsExactly("a");
    }
  }
}
