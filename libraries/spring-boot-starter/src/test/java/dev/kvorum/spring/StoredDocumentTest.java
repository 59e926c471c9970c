package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.kvorum.client.Bytes;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.env.EnumerablePropertySource;

/// Compares the property sources of a document in etcd with those of a file with the same bytes.
@EtcdTest(perClass = true)
@Timeout(60)
class StoredDocumentTest {
  private static final String YAML = """
      app:
        city: Tromsø
        hosts: [a, b, c]
        codes: {0: fine, 1: failed}
        nothing:
        empty: {}
        number: 010
      ---
      spring.config.activate.on-profile: "!prod"
      app.city: elsewhere
      ---
      spring.config.activate.on-profile: prod
      app:
        hosts: [d]
        codes: {0: done}
        text: |+
          kept
      """;
  private static final String PROPERTIES = """
      app.city=Tromsø 🏔
      app.path=C:\\\\Übung\\Übung
      app.hosts[]=a,b
      #---
      spring.config.activate.on-profile=prod
      app.long=one \\
        two\\
      """;

  @TempDir Path directory;

  static Stream<Arguments> documents() {
    String latin = PROPERTIES.replace("🏔", "");
    return Stream.of(
        argumentSet("YAML", "app.yaml", YAML.getBytes(UTF_8), ""),
        argumentSet("no final line break", "app.yaml", YAML.strip().getBytes(UTF_8), ""),
        argumentSet("final empty lines", "app.yaml", (YAML + "\n\n").getBytes(UTF_8), ""),
        argumentSet("Windows", "app.yml", ("\uFEFF" + YAML.replace("\n", "\r\n")).getBytes(UTF_8), ""),
        argumentSet("PowerShell", "app.yaml", ("\uFEFF" + YAML).getBytes(UTF_16LE), ""),
        argumentSet("UTF-16", "app.yaml", YAML.getBytes(UTF_16), ""),
        argumentSet("ISO 8859-1", "app.properties", latin.getBytes(ISO_8859_1), ""),
        argumentSet("CRLF", "app.properties", latin.replace("\n", "\r\n").getBytes(ISO_8859_1), ""),
        argumentSet("UTF-8", "app.properties", PROPERTIES.getBytes(UTF_8), "[encoding=utf-8]"));
  }

  @ParameterizedTest
  @MethodSource("documents")
  void itGivesWhatTheFileGives(String name, byte[] bytes, String fileHint, EtcdCluster cluster) throws Exception {
    cluster.client().keys().put(Bytes.of(name), Bytes.of(bytes));
    Path file = Files.write(directory.resolve(name), bytes);

    assertThat(sources(cluster, "etcd:" + name)).hasSize(2).isEqualTo(sources(cluster, "file:" + file + fileHint));
  }

  private static List<Map<String, Object>> sources(EtcdCluster cluster, String location) {
    try (var app = start(cluster, "spring.config.import=" + location, "spring.profiles.active=prod")) {
      return app.context().getEnvironment().getPropertySources().stream()
          .filter(source -> source.getName().contains(location))
          .map(source -> properties((EnumerablePropertySource<?>) source))
          .filter(properties -> !properties.isEmpty())
          .toList();
    }
  }

  private static Map<String, Object> properties(EnumerablePropertySource<?> source) {
    Map<String, Object> properties = new LinkedHashMap<>();
    Stream.of(source.getPropertyNames()).forEach(name -> properties.put(name, source.getProperty(name)));
    return properties;
  }
}
