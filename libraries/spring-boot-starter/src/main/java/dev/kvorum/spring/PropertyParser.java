package dev.kvorum.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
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

/// Converts the content of one imported location to properties.
final class PropertyParser {
  private static final Pattern FROM_FIRST_ELEMENT = Pattern.compile("\\[0].*");
  private static final Pattern FROM_ANY_ELEMENT = Pattern.compile("\\[\\d+].*");

  /// Spring Boot has evaluated these properties before etcd is read.
  private static final Pattern UNSUPPORTED =
      Pattern.compile("spring\\.(config\\.import|profiles(\\.(active|default|include|group\\..*))?)(\\[\\d+])?");

  private final String location;
  private final Environment environment;

  PropertyParser(String location, Environment environment) {
    this.location = location;
    this.environment = environment;
  }

  /// @param values by key, without the prefix
  Map<String, Object> parseKeys(Map<String, String> values) {
    Map<String, Object> properties = new LinkedHashMap<>();
    for (Map.Entry<String, String> entry : values.entrySet()) {
      String key = entry.getKey();
      // Some editors for etcd store a key for each folder.
      if (!key.isEmpty() && !key.endsWith("/")) {
        // A slash in brackets is part of a map key.
        String name = key.replaceAll("/(?![^\\[]*])", ".");
        Assert.isNull(properties.put(name, entry.getValue()), () -> "two keys define the property " + name);
      }
    }
    return merge(List.of(new MapPropertySource(location, properties)));
  }

  Map<String, Object> parseYaml(String text) {
    Map<String, Object> properties;
    try {
      // LiveConfig has removed the final line break, which is part of a block scalar.
      properties = parse(new YamlPropertySourceLoader(), text + "\n");
    } catch (MarkedYAMLException e) {
      // Without the cause, which quotes the line: that line can hold a password.
      Mark mark = e.getProblemMark();
      String position = mark == null ? "" : " in line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1);
      throw new IllegalArgumentException("invalid YAML" + position);
    }
    // Spring gives this name to a document that is a scalar or a list.
    boolean isMapping =
        !(properties.containsKey("document") || properties.containsKey("document[0]"))
            || Pattern.compile("document[\"']?\\s*:").matcher(text).find();
    Assert.isTrue(isMapping, "the YAML document is not a mapping");
    return properties;
  }

  Map<String, Object> parseProperties(String text) {
    // The loader reads ISO 8859-1, but text in etcd is UTF-8.
    StringBuilder ascii = new StringBuilder();
    for (char c : text.toCharArray()) {
      ascii.append(c < 128 ? String.valueOf(c) : "\\u" + HexFormat.of().toHexDigits(c));
    }
    return parse(new PropertiesPropertySourceLoader(), ascii.toString());
  }

  private Map<String, Object> parse(PropertySourceLoader loader, String text) {
    try {
      return merge(loader.load(location, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8), location)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// As in Spring Boot's files, a later document overrides a property in any spelling, and replaces a list as a whole.
  private Map<String, Object> merge(List<PropertySource<?>> documents) {
    Map<String, Object> merged = new LinkedHashMap<>();
    for (PropertySource<?> document : documents) {
      if (!isActive(document)) {
        continue;
      }
      List<String> names = List.of(((EnumerablePropertySource<?>) document).getPropertyNames());
      Set<ConfigurationPropertyName> overridden =
          names.stream().map(name -> without(FROM_FIRST_ELEMENT, name)).collect(Collectors.toSet());
      merged.keySet().removeIf(name -> overridden.contains(without(FROM_ANY_ELEMENT, name)));
      for (String name : names) {
        Assert.isTrue(!UNSUPPORTED.matcher(name).matches(), () -> name + " cannot be set in etcd");
        merged.put(name, Objects.requireNonNullElse(document.getProperty(name), ""));
      }
    }
    return Collections.unmodifiableMap(merged);
  }

  private static ConfigurationPropertyName without(Pattern end, String name) {
    return ConfigurationPropertyName.adapt(end.matcher(name).replaceFirst(""), '.');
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
