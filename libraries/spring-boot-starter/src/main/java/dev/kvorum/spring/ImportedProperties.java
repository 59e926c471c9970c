package dev.kvorum.spring;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// The properties of one location at one revision. A change replaces the whole object in the environment, because
/// Spring Boot caches the property names of each source object.
final class ImportedProperties extends MapPropertySource {
  private final ImportLocation location;
  private final @Nullable ClientFactory clients;

  ImportedProperties(ImportLocation location, @Nullable ClientFactory clients, Map<String, Object> properties) {
    super(location.toString(), properties);
    this.location = location;
    this.clients = clients;
  }

  static List<ImportedProperties> in(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(ImportedProperties.class::isInstance)
        .map(ImportedProperties.class::cast)
        .toList();
  }

  ImportLocation location() {
    return location;
  }

  /// The settings of the first read. The watch uses the same settings, so that it sees the same keys.
  ClientFactory clients() {
    if (clients == null) {
      throw new IllegalStateException(location + " was not read: an import from etcd needs a SpringApplication");
    }
    return clients;
  }
}
