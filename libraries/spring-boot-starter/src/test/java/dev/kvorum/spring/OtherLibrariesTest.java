package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ulisesbocchio.jasyptspringboot.configuration.EnableEncryptablePropertiesConfiguration;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Await;
import jakarta.annotation.PostConstruct;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;

/// Imports beside libraries that refresh, decrypt or wrap the property sources.
@EtcdTest
@Timeout(60)
class OtherLibrariesTest {
  private static final String CLOUD = "spring.main.sources=" + Cloud.class.getName();
  private static final String IMPORT = "spring.config.import=etcd:app/";

  @ConfigurationProperties("pool")
  static class Pool {
    volatile int size;
    int bindings;

    public void setSize(int size) {
      this.size = size;
    }

    @PostConstruct
    void count() {
      bindings++;
    }
  }

  static class Limits {
    private final List<Integer> values;

    Limits(List<Integer> values) {
      this.values = values;
    }

    List<Integer> values() {
      return values;
    }
  }

  @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
  static class Cloud {
    final Queue<List<Integer>> created = new ConcurrentLinkedQueue<>();

    @Bean
    Pool pool() {
      return new Pool();
    }

    @Bean
    @RefreshScope
    Limits limits(@Value("${low:0}") int low, @Value("${high:0}") int high) {
      created.add(List.of(low, high));
      return new Limits(List.of(low, high));
    }
  }

  @TempDir Path directory;

  private String file(String content) throws Exception {
    return "spring.config.location=" + Files.writeString(directory.resolve("application.properties"), content);
  }

  private static String cipher(String text) {
    return "{cipher}" + new EncryptorFactory().create("key").encrypt(text);
  }

  @Test
  void aChangeRebindsAndRefreshesBeans(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/pool/size", "1");
    try (var app = start(cluster, CLOUD, IMPORT)) {
      etcd.keys().run(Txn.of(Put.of("app/pool/size", "2"), Put.of("app/high", "9")));
      app.nextChange();
      assertThat(app.bean(Pool.class).size).isEqualTo(2);
      assertThat(app.bean(Limits.class).values()).containsExactly(0, 9);
    }
  }

  @Test
  void aCorrectionClearsTheErrorAndAnnouncesTheChangesOfTheFailedRefresh(EtcdCluster cluster, Etcd etcd)
      throws Exception {
    etcd.keys().put("app/pool/size", "1");
    Queue<String> announced = new ConcurrentLinkedQueue<>();
    try (var app = start(cluster, CLOUD, IMPORT)) {
      app.context().addApplicationListener(event -> {
        if (event instanceof EnvironmentChangeEvent change) {
          announced.addAll(change.getKeys());
        }
      });
      etcd.keys().run(Txn.of(Put.of("app/pool/size", "many"), Put.of("app/high", "9")));
      app.nextChange();
      assertThat(app.bean(Limits.class).values()).containsExactly(0, 0);
      etcd.keys().put("app/pool/size", "3");
      app.nextChange();
      assertThat(app.bean(Pool.class).size).isEqualTo(3);
      assertThat(announced).containsExactlyInAnyOrder("pool.size", "high");
      assertThat(app.bean(ConfigurationPropertiesRebinder.class).getErrors()).isEmpty();
    }
  }

  @Test
  void aBeanIsReboundOnlyIfItsPropertiesCanHaveChanged(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/poolside", "2");
    try (var app = start(cluster, CLOUD, IMPORT, "pool.size=${poolside}")) {
      etcd.keys().put("app/poolside", "3");
      app.nextChange();
      assertThat(app.bean(Pool.class).size).isEqualTo(3);
    }
    etcd.keys().put("app/pool/size", "1");
    try (var app = start(cluster, CLOUD, IMPORT)) {
      etcd.keys().put("app/poolside", "4");
      app.nextChange();
      assertThat(app.bean(Pool.class).bindings).isOne();
    }
  }

  @Test
  void noBeanSeesAPartOfATransactionOnTwoImports(EtcdCluster cluster, Etcd etcd) throws Exception {
    int last = 200;
    etcd.keys().run(Txn.of(Put.of("app/low", "0"), Put.of("shared.yaml", "high: 0")));
    try (var app = start(cluster, CLOUD, IMPORT + ",etcd:shared.yaml")) {
      Limits limits = app.bean(Limits.class);
      Thread writer = Thread.ofPlatform().start(() -> {
        for (int i = 1; i <= last; i++) {
          etcd.keys().run(Txn.of(Put.of("app/low", "" + i), Put.of("shared.yaml", "high: " + i)));
        }
      });
      Await.until("the last limit", () -> limits.values().contains(last));
      writer.join();
      assertThat(app.bean(Cloud.class).created).allMatch(pair -> pair.get(0).equals(pair.get(1)));
    }
  }

  @Test
  void aRefreshChangesTheFilesAndKeepsTheImports(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/pool/size", "5");
    try (var app = start(cluster, CLOUD, file(IMPORT + "\npool.size=1\nlow=1"))) {
      file(IMPORT + "\npool.size=2\nlow=2");
      assertThat(app.bean(ContextRefresher.class).refresh()).containsExactly("low");
      assertThat(app.bean(Pool.class).size).isEqualTo(5);
      etcd.keys().put("app/pool/size", "6");
      app.nextChange();
      assertThat(app.bean(Pool.class).size).isEqualTo(6);
    }
  }

  @Test
  void cipherValuesAreDecryptedAndAnInvalidOneIsRefused(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/password", cipher("first"));
    try (var app = start(cluster, CLOUD, IMPORT, "encrypt.key=key")) {
      assertThat(app.property("password")).isEqualTo("first");
      etcd.keys().put("app/password", cipher("second"));
      app.nextChange();
      assertThat(app.property("password")).isEqualTo("second");
    }
    etcd.keys().put("app/password", "{cipher}00");
    assertThatThrownBy(() -> start(cluster, CLOUD, IMPORT, "encrypt.key=key"))
        .hasMessageContaining("cannot decrypt password");
  }

  @Test
  void anImportOverridesTheCipherValuesOfItsFile(EtcdCluster cluster, Etcd etcd) throws Exception {
    for (String name : List.of("password", "token", "hosts[0]")) {
      etcd.keys().put("app/" + name, "stored");
    }
    String file = file(IMPORT + "\npassword=%1$s\nhosts[0]=a\nhosts[1]=%1$s".formatted(cipher("local")));
    try (var app = start(cluster, CLOUD, file, "encrypt.key=key", "token=" + cipher("argument"))) {
      app.bean(ContextRefresher.class).refresh();
      assertThat(Stream.of("password", "token").map(app::property)).containsExactly("stored", "argument");
      assertThat(Binder.get(app.context().getEnvironment()).bind("hosts", String[].class).get())
          .containsExactly("stored");
      etcd.keys().delete("app/password");
      app.nextChange();
      assertThat(app.property("password")).isEqualTo("local");
    }
  }

  @Test
  void theWrapperOfJasyptSeesChangesAndNewNames(EtcdCluster cluster, Etcd etcd) throws Exception {
    etcd.keys().put("app/password", "plain");
    String jasypt = "spring.main.sources=" + EnableEncryptablePropertiesConfiguration.class.getName();
    try (var app = start(cluster, jasypt, IMPORT, "jasypt.encryptor.password=key")) {
      String secret = "ENC(" + app.bean(StringEncryptor.class).encrypt("secret") + ")";
      etcd.keys().run(Txn.of(Put.of("app/password", secret), Put.of("app/apiKey", secret)));
      app.nextChange();
      assertThat(Stream.of("password", "api-key").map(app::property)).containsExactly("secret", "secret");
    }
  }
}
