package dev.kvorum.spring;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.recipes.InvalidValueException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;

/// All imports of an application. They are read at one revision, so that the keys of a transaction arrive together.
final class Imports {
  /// The keys of the imports at one revision.
  record Reading(long revision, Map<Import, List<KeyValue>> keys) {}

  /// @param documents of the last valid keys
  private record Parsed(
      List<KeyValue> keys, List<Map<String, Object>> documents, @Nullable InvalidValueException failure) {}

  private final ClientFactory clients;
  private final List<Import> readable;
  private final Map<Import, Parsed> parsed = new LinkedHashMap<>();
  private final ImportedProperties properties = new ImportedProperties();
  private volatile List<InvalidValueException> invalid = List.of();

  /// Adds an empty property source for each import.
  Imports(ClientFactory clients, List<Import> imports, ConfigurableEnvironment environment) {
    this.clients = clients;
    this.readable = new CopyOnWriteArrayList<>(imports);
    imports.forEach(imported -> parsed.put(imported, new Parsed(List.of(), List.of(), null)));
    publish(environment);
  }

  /// With the settings of the start, so that each read sees the same keys.
  Etcd connect() {
    return clients.connect();
  }

  ImportedProperties.Values values() {
    return properties.values();
  }

  /// Why imports have kept their last valid properties.
  List<InvalidValueException> invalid() {
    return invalid;
  }

  /// Gives up the locations of profiles that the user may not read.
  ///
  /// @throws RequestException if etcd does not answer, or refuses the login
  /// @throws IllegalStateException if the user may not read a declared location
  Reading read(Etcd etcd, Consumer<String> warnings) {
    try {
      return readAtOnce(etcd);
    } catch (RequestException e) {
      if (e.code() != GrpcCode.PERMISSION_DENIED) {
        throw e;
      }
      readable.forEach(imported -> checkPermission(etcd, imported, warnings));
      return readAtOnce(etcd);
    }
  }

  private Reading readAtOnce(Etcd etcd) {
    List<Import> imports = List.copyOf(readable);
    Operation<?>[] gets = imports.stream().map(imported -> Get.of(imported.range())).toArray(Operation<?>[]::new);
    TxnResult result = etcd.keys().repeating().run(Txn.of(gets));
    Map<Import, List<KeyValue>> keys = new LinkedHashMap<>();
    for (int i = 0; i < imports.size(); i++) {
      keys.put(imports.get(i), result.got(i).keyValues());
    }
    return new Reading(result.revision(), keys);
  }

  private void checkPermission(Etcd etcd, Import imported, Consumer<String> warnings) {
    try {
      etcd.keys().run(Get.of(imported.range()).only(Get.Detail.COUNT));
    } catch (RequestException e) {
      String profile = imported.location().profile();
      if (e.code() != GrpcCode.PERMISSION_DENIED) {
        throw e;
      }
      if (profile == null) {
        throw new IllegalStateException(failureText(imported, e), e);
      }
      if (!profile.equals("default")) {
        warnings.accept("Skipping " + imported + ", because the user may not read it");
      }
      readable.remove(imported);
    }
  }

  String failureText(Import imported, RequestException cause) {
    return "Cannot import " + imported.location().declared() + " from " + clients.settings().endpoints() + ": "
        + cause.getMessage();
  }

  /// Changes the environment. An import with invalid keys keeps its last valid properties.
  synchronized void apply(Reading reading, ConfigurableEnvironment environment) {
    parsed.replaceAll((imported, last) -> {
      List<KeyValue> keys = reading.keys().getOrDefault(imported, last.keys());
      try {
        return keys.equals(last.keys())
            ? last
            : new Parsed(keys, new PropertyParser(imported, environment).parse(keys), null);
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
