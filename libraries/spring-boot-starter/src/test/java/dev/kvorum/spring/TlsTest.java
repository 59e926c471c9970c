package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class TlsTest {
  private static final Path TLS = Repository.module("client-tests").resolve("src/test/resources/tls");
  private static final String FILES =
      "etcd.ssl.ca-certificate=DIR/ca.pem etcd.ssl.certificate=DIR/client.pem etcd.ssl.private-key=DIR/client-key.pem";
  private static final String BUNDLE =
      "etcd.ssl.bundle=b spring.ssl.bundle.pem.b.truststore.certificate=DIR/ca.pem"
          + " spring.ssl.bundle.pem.b.keystore.certificate=DIR/client.pem"
          + " spring.ssl.bundle.pem.b.keystore.private-key=DIR/client-key.pem";

  private final String url = "https://127.0.0.1:" + Ports.reserve();

  @AutoClose
  private final Kvorum server =
      Kvorum.builder()
          .listenClientUrls(url)
          .advertiseClientUrls(url)
          .flag("cert-file", TLS + "/server.pem")
          .flag("key-file", TLS + "/server-key.pem")
          .flag("trusted-ca-file", TLS + "/ca.pem")
          .flag("client-cert-auth", "true")
          .start();

  @TempDir Path directory;

  private TestApplication startWith(String settings, Object certificates) {
    server.client().keys().put("app/a", "1");
    String[] properties =
        Stream.of((settings + " spring.config.import=optional:etcd:app/").split(" "))
            .map(setting -> setting.replace("DIR", certificates.toString()))
            .toArray(String[]::new);
    return start(URI.create(url), context -> {}, properties);
  }

  private static void assertConnected(TestApplication app) {
    assertThat(app.property("a")).isEqualTo("1");
    assertThat(app.bean(Etcd.class).withTimeout(Duration.ofSeconds(30)).keys().get("app/a")).isPresent();
  }

  private static void copyCertificates(Path target) throws Exception {
    for (String name : List.of("ca.pem", "client.pem", "client-key.pem")) {
      Files.copy(TLS.resolve(name), target.resolve(name));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {FILES, BUNDLE})
  void theImportAndTheBeanUseMutualTls(String settings) {
    try (var app = startWith(settings, TLS)) {
      assertConnected(app);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {FILES, BUNDLE})
  void theCertificatesCanBeInAJar(String settings) throws Exception {
    Path jar = directory.resolve("application.jar");
    try (FileSystem content = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
      copyCertificates(Files.createDirectory(content.getPath("tls")));
    }
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, original)) {
      Thread.currentThread().setContextClassLoader(loader);
      try (var app = startWith(settings, "classpath:tls")) {
        assertConnected(app);
      }
    } finally {
      Thread.currentThread().setContextClassLoader(original);
    }
  }

  @Test
  void theImportAndTheBeanFollowAReloadedBundle() throws Exception {
    copyCertificates(directory);
    Files.copy(TLS.resolve("stranger.pem"), directory.resolve("ca.pem"), REPLACE_EXISTING);
    String reload = " spring.ssl.bundle.pem.b.reload-on-update=true spring.ssl.bundle.watch.file.quiet-period=10ms";
    try (var app = startWith(BUNDLE + reload + " etcd.timeout=500ms", directory)) {
      assertThatThrownBy(() -> app.bean(Etcd.class).keys().get("app/a")).isInstanceOf(RequestException.class);
      Files.copy(TLS.resolve("ca.pem"), directory.resolve("ca.pem"), REPLACE_EXISTING);
      app.nextChange();
      assertConnected(app);
    }
  }
}
