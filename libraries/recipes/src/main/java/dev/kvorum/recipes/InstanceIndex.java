package dev.kvorum.recipes;

import dev.kvorum.client.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The instances under a prefix. A list is built on demand and kept until it changes, so the work for a change does not
/// depend on the number of instances. Thread-safe.
final class InstanceIndex {
  private final String prefix;
  private final Failures failures;
  private final RecipeLog log;
  /// By the key without the prefix.
  private final NavigableMap<String, ServiceInstance> byName = new TreeMap<>();
  /// By a prefix of these names. It has no empty list, because that prefix can come from a request.
  private final Map<String, List<ServiceInstance>> lists = new ConcurrentHashMap<>();
  private Snapshot applied = Snapshot.EMPTY;

  InstanceIndex(String prefix, Failures failures, RecipeLog log) {
    this.prefix = prefix;
    this.failures = failures;
    this.log = log;
  }

  /// @return whether an instance has changed, and not only its lease
  synchronized boolean update(Snapshot snapshot) {
    boolean hasChanged = false;
    for (Event event : snapshot.changesSince(applied)) {
      hasChanged |= apply(event);
    }
    applied = snapshot;
    return hasChanged;
  }

  private boolean apply(Event event) {
    String name = StoredText.name(prefix, event.keyValue(), warning -> {});
    ServiceInstance instance = decode(event);
    if (Objects.equals(instance, instance == null ? byName.remove(name) : byName.put(name, instance))) {
      return false;
    }
    lists.remove("");
    for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
      lists.remove(name.substring(0, slash + 1));
    }
    return true;
  }

  private @Nullable ServiceInstance decode(Event event) {
    try {
      boolean isPut = event.kind() == Event.Kind.PUT;
      ServiceInstance instance = isPut ? ServiceCodec.decode(prefix, event.keyValue(), log::warn) : null;
      failures.clear(event.key());
      return instance;
    } catch (InvalidValueException e) {
      failures.report(event.key(), e);
      return null;
    }
  }

  /// @param directory empty, or a name and a slash; the IDs are the rest of the keys
  List<ServiceInstance> instancesIn(String directory) {
    List<ServiceInstance> list = lists.get(directory);
    return list == null ? build(directory) : list;
  }

  private synchronized List<ServiceInstance> build(String directory) {
    List<ServiceInstance> list =
        (directory.isEmpty() ? byName : byName.subMap(directory, endOf(directory))).values().stream()
            .map(each -> new ServiceInstance(each.id().substring(directory.length()), each.address(), each.metadata()))
            .toList();
    return list.isEmpty() ? List.of() : lists.computeIfAbsent(directory, unused -> list);
  }

  /// The first segments of the keys that have more than one.
  synchronized List<String> directories() {
    List<String> names = new ArrayList<>();
    String name = byName.ceilingKey("");
    while (name != null) {
      int slash = name.indexOf('/');
      if (slash > 0) {
        names.add(name.substring(0, slash));
      }
      name = slash < 0 ? byName.higherKey(name) : byName.ceilingKey(endOf(name.substring(0, slash + 1)));
    }
    return names;
  }

  private static String endOf(String directory) {
    return directory.substring(0, directory.length() - 1) + (char) ('/' + 1);
  }
}
