package dev.kvorum.spring;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.recipes.InvalidValueException;
import dev.kvorum.recipes.PrefixCache;
import dev.kvorum.recipes.Snapshot;
import dev.kvorum.recipes.SnapshotFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;

/// All imports of an application. They are read at one revision, so that the keys of a transaction arrive together.
final class Imports {
  /// @param documents of the last valid keys
  private record Parsed(
      List<KeyValue> keys, List<Map<String, Object>> documents, @Nullable InvalidValueException failure) {}

  private final ClientFactory clients;
  private final List<Import> all;
  private final List<Import> required;
  private final @Nullable SnapshotFile file;
  private final Map<Import, Parsed> parsed = new LinkedHashMap<>();
  private final ImportedProperties properties = new ImportedProperties();
  private volatile List<InvalidValueException> invalid = List.of();
  private volatile Snapshot applied = Snapshot.EMPTY;

  /// Adds an empty property source for each import.
  Imports(ClientFactory clients, List<Import> all, @Nullable SnapshotFile file, ConfigurableEnvironment environment) {
    boolean areAllOptional = "ignore".equalsIgnoreCase(environment.getProperty("spring.config.on-not-found"));
    this.clients = clients;
    this.all = all;
    this.required =
        all.stream()
            .filter(each -> !areAllOptional && !each.location().declared().isOptional())
            .filter(each -> each.location().profile() == null)
            .toList();
    this.file = file;
    all.forEach(imported -> parsed.put(imported, new Parsed(List.of(), List.of(), null)));
    publish(environment);
  }

  /// With the endpoints and the namespace of the start, so that each read sees the same keys.
  Etcd connect() {
    return clients.connect();
  }

  List<Import> all() {
    return all;
  }

  /// Those without whose keys a start fails.
  List<Import> required() {
    return required;
  }

  Optional<Import> missingIn(Snapshot snapshot) {
    return required.stream().filter(imported -> snapshot.keysIn(imported.range()).isEmpty()).findFirst();
  }

  List<KeyRange> ranges() {
    return all.stream().map(Import::range).toList();
  }

  Optional<SnapshotFile> file() {
    return Optional.ofNullable(file);
  }

  Snapshot applied() {
    return applied;
  }

  ImportedProperties.Values values() {
    return properties.values();
  }

  /// Why imports have kept their last valid properties.
  List<InvalidValueException> invalid() {
    return invalid;
  }

  List<Import> deniedIn(PrefixCache cache) {
    return all.stream().filter(imported -> cache.deniedRanges().contains(imported.range())).toList();
  }

  /// Only the location of a profile may be unreadable.
  Optional<IllegalStateException> refusalIn(PrefixCache cache) {
    return deniedIn(cache).stream()
        .filter(imported -> imported.location().profile() == null)
        .map(imported -> new IllegalStateException(failureText(imported, EtcdError.PERMISSION_DENIED.message())))
        .findFirst();
  }

  String failureText(Import imported, @Nullable String reason) {
    return "Cannot import " + imported.location().declared() + " from " + clients.settings().endpoints() + ": "
        + reason;
  }

  /// Saves the applied keys in the file, unless a start with them would fail.
  synchronized void save() {
    if (file != null && invalid.isEmpty() && missingIn(applied).isEmpty()) {
      file.save(ranges(), applied);
    }
  }

  /// Changes the environment. An import with invalid keys keeps its last valid properties.
  synchronized void apply(Snapshot snapshot, ConfigurableEnvironment environment, Consumer<String> warnings) {
    applied = snapshot;
    parsed.replaceAll((imported, last) -> {
      List<KeyValue> keys = snapshot.keysIn(imported.range());
      try {
        return keys.equals(last.keys())
            ? last
            : new Parsed(keys, new PropertyParser(imported, environment, warnings).parse(keys), null);
      } catch (RuntimeException | StackOverflowError e) {
        String reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
        return new Parsed(keys, last.documents(), new InvalidValueException(imported.key(), reason, e));
      }
    });
    publish(environment);
  }

  private void publish(ConfigurableEnvironment environment) {
    Map<Import, List<Map<String, Object>>> documents = new LinkedHashMap<>();
    List<InvalidValueException> failures = new ArrayList<>();
    parsed.forEach((imported, each) -> {
      documents.put(imported, each.documents());
      if (each.failure() != null) {
        failures.add(each.failure());
      }
    });
    properties.set(environment, documents);
    invalid = List.copyOf(failures);
  }
}
