package dev.kvorum.discovery;

import static dev.kvorum.testing.ReferencePage.fact;

import dev.kvorum.testing.ReferencePage;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/// Covers the starter too, which is built before this module.
class PropertiesReferenceTest {
  private final ReferencePage page =
      new ReferencePage("spring-properties", "Spring properties", "the configuration metadata of the two modules");

  @Test
  void thePageIsUpToDate() throws IOException {
    page.add("Write a duration with its unit, as in `250ms`, `5s` or `PT1M30S`.");
    addModule("spring-boot-starter", "[Spring Boot](../java/spring.md)");
    addModule("spring-cloud-discovery", "[Spring Cloud](../java/spring-cloud.md)");
    page.check();
  }

  private void addModule(String module, String guide) throws IOException {
    page.add("## " + module);
    page.add("The guide to " + guide + " shows how to use these properties.");
    Path file = Repository.module(module).resolve("target/classes/META-INF/spring-configuration-metadata.json");
    // Spring Boot brings a parser for YAML 1.1, which reads JSON except for escaped slashes.
    Map<String, List<Map<String, Object>>> metadata = new Yaml().load(Files.readString(file).replace("\\/", "/"));
    for (Map<String, Object> property : Objects.requireNonNull(metadata.get("properties"))) {
      page.addEntry(
          text(property, "name") + (text(property, "type").startsWith("java.util.Map") ? ".*" : ""),
          text(property, "description").replaceAll("\\b(spring|server)(\\.[a-z]+)+", "`$0`"),
          fact("Default", text(property, "defaultValue")));
    }
  }

  private static String text(Map<String, Object> property, String key) {
    return Objects.toString(property.get(key), "");
  }
}
