package dev.kvorum.spring;

import java.util.List;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// An empty source at the place of an import in the order of precedence. The [ImportedProperties] stand before it,
/// under other names. Spring Cloud's refresh replaces each source that Spring Boot has loaded, and so only the marker.
final class ImportMarker extends MapPropertySource {
  private final ImportLocation location;

  ImportMarker(ImportLocation location) {
    super(nameOf(location), Map.of());
    this.location = location;
  }

  static String nameOf(ImportLocation location) {
    return "position of " + location;
  }

  static List<ImportLocation> locationsIn(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(ImportMarker.class::isInstance)
        .map(marker -> ((ImportMarker) marker).location)
        .toList();
  }
}
