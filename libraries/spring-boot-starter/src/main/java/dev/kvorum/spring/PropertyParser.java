package dev.kvorum.spring;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import dev.kvorum.recipes.StoredText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.Assert;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/// Converts the keys of one import to properties.
final class PropertyParser {
  /// Spring Boot has evaluated these properties before etcd is read.
  private static final Pattern UNSUPPORTED =
      Pattern.compile("spring\\.(config\\.import|profiles(\\.(active|default|include|group\\..*))?)(\\[\\d+])?");

  /// What editors and `echo` add to a value.
  private static final Pattern PADDING = Pattern.compile("^\\uFEFF|(?<![\\r\\n])[\\r\\n]++\\z");

  /// An escaped backslash, or a character outside ASCII, which may have a backslash that means nothing.
  private static final Pattern NOT_ASCII = Pattern.compile("\\\\\\\\|\\\\?(\\P{ASCII})");

  private final Import imported;
  private final Environment environment;
  private final Consumer<String> warnings;

  PropertyParser(Import imported, Environment environment, Consumer<String> warnings) {
    this.imported = imported;
    this.environment = environment;
    this.warnings = warnings;
  }

  /// Returns the active documents, in rising precedence.
  List<Map<String, Object>> parse(List<KeyValue> keys) {
    if (keys.isEmpty()) {
      return List.of();
    }
    List<PropertySource<?>> documents =
        switch (imported.format()) {
          case KEY_VALUE -> List.of(parseKeys(keys));
          case YAML -> parseYaml(keys.get(0).value());
          case PROPERTIES -> load(new PropertiesPropertySourceLoader(), escapeUtf8(keys.get(0).value()));
        };
    return documents.stream().filter(this::isActive).map(this::properties).toList();
  }

  private PropertySource<?> parseKeys(List<KeyValue> keys) {
    Map<String, Object> properties = new LinkedHashMap<>();
    for (KeyValue entry : keys) {
      String key = StoredText.name(imported.key(), entry, warnings);
      // Some editors for etcd store a key for each folder.
      if (!key.isEmpty() && !key.endsWith("/")) {
        // A slash in brackets is part of a map key.
        String name = key.replaceAll("/(?![^\\[]*])", ".");
        String value = PADDING.matcher(StoredText.value(entry, warnings)).replaceAll("");
        Assert.isNull(properties.put(name, value), () -> "two keys define the property " + name);
      }
    }
    return new MapPropertySource(imported.toString(), properties);
  }

  private List<PropertySource<?>> parseYaml(Bytes value) {
    List<PropertySource<?>> documents;
    try {
      documents = load(new YamlPropertySourceLoader(), value.toByteArray());
    } catch (MarkedYAMLException e) {
      // Without the cause, which quotes the line: that line can hold a password.
      Mark mark = e.getProblemMark();
      String position = mark == null ? "" : " in line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1);
      throw new IllegalArgumentException("invalid YAML" + position);
    }
    // Spring gives this name to a document that is a scalar or a list.
    boolean isMapping =
        documents.stream().noneMatch(each -> each.containsProperty("document") || each.containsProperty("document[0]"))
            || Pattern.compile("document[\"']?\\s*:").matcher(value.text().replace("\0", "")).find();
    Assert.isTrue(isMapping, "the YAML document is not a mapping");
    return documents;
  }

  /// The loader reads ISO 8859-1, but text in etcd is usually UTF-8.
  private static byte[] escapeUtf8(Bytes value) {
    String text = value.text();
    if (!Bytes.of(text).equals(value)) {
      return value.toByteArray();
    }
    return NOT_ASCII
        .matcher(text.replaceFirst("^\\uFEFF", ""))
        .replaceAll(found -> found.group(1) == null ? "$0" : unicodeEscapes(found.group(1)))
        .getBytes(StandardCharsets.US_ASCII);
  }

  /// As a replacement of a regular expression, which needs two backslashes for one.
  private static String unicodeEscapes(String text) {
    StringBuilder escapes = new StringBuilder();
    text.chars().forEach(unit -> escapes.append("\\\\u").append(HexFormat.of().toHexDigits((char) unit)));
    return escapes.toString();
  }

  private List<PropertySource<?>> load(PropertySourceLoader loader, byte[] bytes) {
    try {
      return loader.load(imported.toString(), new ByteArrayResource(bytes, imported.toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Object> properties(PropertySource<?> document) {
    Map<String, Object> properties = new LinkedHashMap<>();
    for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
      Assert.isTrue(!UNSUPPORTED.matcher(name).matches(), () -> name + " cannot be set in etcd");
      Object value = document.getProperty(name);
      properties.put(name, value == null ? null : CipherValues.decrypt(environment, name, value));
    }
    return Collections.unmodifiableMap(properties);
  }

  private boolean isActive(PropertySource<?> document) {
    Binder binder =
        new Binder(ConfigurationPropertySources.from(document), new PropertySourcesPlaceholdersResolver(environment));
    String[] profiles = binder.bind("spring.config.activate.on-profile", String[].class).orElse(null);
    CloudPlatform platform = binder.bind("spring.config.activate.on-cloud-platform", CloudPlatform.class).orElse(null);
    CloudPlatform actual = Objects.requireNonNullElse(CloudPlatform.getActive(environment), CloudPlatform.NONE);
    return (profiles == null || profiles.length == 0 || environment.matchesProfiles(profiles))
        && (platform == null || platform == actual);
  }
}
