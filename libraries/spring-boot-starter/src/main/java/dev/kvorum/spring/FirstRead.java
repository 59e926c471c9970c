package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.recipes.PrefixCache;
import dev.kvorum.recipes.Snapshot;
import dev.kvorum.recipes.SnapshotFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.core.env.ConfigurableEnvironment;

/// The read of the imports at a start, which decides whether the application starts, and with which properties.
final class FirstRead {
  private final ConfigurableEnvironment environment;
  private final List<String> fileWarnings = new ArrayList<>();
  private final Consumer<String> warnings;
  private final Imports imports;
  private final boolean needsEtcd;

  FirstRead(ConfigurableEnvironment environment, ClientFactory clients, Consumer<String> warnings) {
    EtcdProperties properties = EtcdProperties.of(environment);
    List<Import> all =
        ImportMarker.locationsIn(environment).stream().map(each -> each.resolve(properties.config())).toList();
    SnapshotFile file = properties.openCacheFile(warnings.andThen(fileWarnings::add)).orElse(null);
    this.environment = environment;
    this.warnings = warnings;
    this.imports = new Imports(clients, all, file, environment);
    this.needsEtcd = !imports.required().isEmpty() || properties.config().failFast();
  }

  Imports run() {
    Snapshot snapshot;
    try {
      snapshot = readFromEtcd();
    } catch (RequestException e) {
      startWithoutEtcd(e);
      return imports;
    }
    apply(snapshot);
    imports.save();
    return imports;
  }

  private Snapshot readFromEtcd() {
    try (Etcd etcd = imports.connect();
        PrefixCache cache = PrefixCache.open(etcd, imports.ranges())) {
      imports.refusalIn(cache).ifPresent(refusal -> {
        throw refusal;
      });
      imports.deniedIn(cache).stream()
          .filter(imported -> !"default".equals(imported.location().profile()))
          .forEach(imported -> warnings.accept("Skipping " + imported + ", until the user may read it"));
      return cache.snapshot();
    }
  }

  private void startWithoutEtcd(RequestException cause) {
    Import first = (imports.required().isEmpty() ? imports.all() : imports.required()).get(0);
    String message = imports.failureText(first, cause.getMessage());
    if (!cause.isUnavailable()) {
      throw new IllegalStateException(message, cause);
    }
    SnapshotFile.Saved saved = imports.file().flatMap(file -> file.read(imports.ranges())).orElse(null);
    if (saved != null) {
      warnings.accept(message + ". The application starts with the properties " + saved + ".");
      apply(saved.snapshot());
    } else if (needsEtcd) {
      // The log of a failed start lacks the warnings.
      String reason = fileWarnings.isEmpty() ? "The cache file lacks these imports" : fileWarnings.get(0);
      throw new IllegalStateException(imports.file().isEmpty() ? message : message + ". " + reason, cause);
    } else {
      warnings.accept(message + ". The application starts without the properties from etcd.");
    }
  }

  private void apply(Snapshot snapshot) {
    imports.missingIn(snapshot).ifPresent(missing -> {
      throw new ConfigDataLocationNotFoundException(missing.location().declared());
    });
    imports.apply(snapshot, environment, warnings);
    if (!imports.invalid().isEmpty()) {
      throw imports.invalid().get(0);
    }
  }
}
