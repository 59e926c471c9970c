package dev.kvorum.spring;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/// The property sources of all imports. Each document has its own source, as in a file.
///
/// The sources are views of one value. So they all change at once, and a wrapper that another library has put around
/// a source sees the changes.
final class ImportedProperties {
  /// The properties of each source, by its name.
  record Values(Map<String, Map<String, Object>> bySource) {
    static final Values NONE = new Values(Map.of());

    Map<String, Object> of(String source) {
      return bySource.getOrDefault(source, Map.of());
    }

    /// The names of the added, changed and removed properties.
    Set<String> changesSince(Values earlier) {
      Set<String> changed = namesThatDifferIn(earlier);
      changed.addAll(earlier.namesThatDifferIn(this));
      return changed;
    }

    private Set<String> namesThatDifferIn(Values other) {
      Set<String> names = new HashSet<>();
      bySource.forEach((source, properties) -> properties.forEach((name, value) -> {
        if (!Objects.deepEquals(value, other.of(source).get(name))) {
          names.add(name);
        }
      }));
      return names;
    }
  }

  private volatile Values values = Values.NONE;

  /// Spring Cloud's restart uses the environment of the last context again.
  static void removeFrom(ConfigurableEnvironment environment) {
    MutablePropertySources sources = environment.getPropertySources();
    sources.stream().filter(ImportedProperties::isImported).map(PropertySource::getName).forEach(sources::remove);
  }

  static Binder binderWithoutImports(ConfigurableEnvironment environment) {
    List<PropertySource<?>> others =
        environment.getPropertySources().stream().filter(source -> !isImported(source)).toList();
    return new Binder(ConfigurationPropertySources.from(others), new PropertySourcesPlaceholdersResolver(environment));
  }

  /// By the name, because another library may have wrapped the source.
  private static boolean isImported(PropertySource<?> source) {
    return source.getName().startsWith(ImportLocation.SCHEME) || source.getName().equals(CipherValues.OVERRIDES);
  }

  Values values() {
    return values;
  }

  /// @param documents of each import, in rising precedence
  synchronized void set(ConfigurableEnvironment environment, Map<Import, List<Map<String, Object>>> documents) {
    MutablePropertySources sources = environment.getPropertySources();
    Map<String, Map<String, Object>> next = new HashMap<>();
    documents.forEach((imported, list) -> {
      String below = ImportMarker.nameOf(imported.location());
      for (int i = 0; i < Math.max(1, list.size()); i++) {
        String name = imported + (i == 0 ? "" : " (document #" + i + ")");
        next.put(name, list.isEmpty() ? Map.of() : list.get(i));
        add(sources, name, below);
        below = name;
      }
    });
    if (sources.contains(CipherValues.DECRYPTED)) {
      next.put(CipherValues.OVERRIDES, CipherValues.overrides(sources, next));
      add(sources, CipherValues.OVERRIDES, CipherValues.DECRYPTED);
    }
    values = new Values(next);
    discardCachedNames(environment);
  }

  private void add(MutablePropertySources sources, String name, String below) {
    if (!sources.contains(name) && sources.contains(below)) {
      sources.addBefore(below, new Source(name, new View(name)));
    }
  }

  /// Spring Boot caches the property names of each source object. Clearing that cache can lose a race with a reader,
  /// so each source without a wrapper is also replaced.
  private void discardCachedNames(ConfigurableEnvironment environment) {
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof Source) {
        String name = source.getName();
        environment.getPropertySources().replace(name, new Source(name, new View(name)));
      }
    }
    ConfigurationPropertyCaching.get(environment).clear();
  }

  private static final class Source extends MapPropertySource {
    Source(String name, View view) {
      super(name, view);
    }
  }

  private final class View extends AbstractMap<String, Object> {
    private final String source;

    View(String source) {
      this.source = source;
    }

    @Override
    public @Nullable Object get(Object name) {
      return values.of(source).get(name);
    }

    @Override
    public boolean containsKey(Object name) {
      return values.of(source).containsKey(name);
    }

    @Override
    public Set<String> keySet() {
      return values.of(source).keySet();
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
      return values.of(source).entrySet();
    }
  }
}
