package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;

/// Applies changes in etcd to the environment and to all [LiveProperties] while the context runs. Changes and bindings
/// hold this object's monitor, so a binding never sees a part of a change.
final class EnvironmentUpdater implements SmartLifecycle, AutoCloseable {
  private final ConfigurableApplicationContext context;
  private final Map<Class<?>, LiveProperties<?>> liveProperties = new LinkedHashMap<>();
  private final List<ImportWatch> watches = new CopyOnWriteArrayList<>();
  private final Map<ClientFactory, Etcd> clients = new HashMap<>();
  private final ChangePublisher publisher;
  private boolean isRunning;

  /// Counts the stops, so that a late call from a closed watch is ignored.
  private int generation;

  EnvironmentUpdater(ConfigurableApplicationContext context) {
    this.context = context;
    this.publisher = new ChangePublisher(context);
  }

  synchronized LiveProperties<?> liveProperties(Class<?> type) {
    LiveProperties<?> live = liveProperties.get(type);
    if (live == null) {
      live = new LiveProperties<>(type, context.getBeanFactory(), this::failure);
      liveProperties.put(type, live);
    }
    return live;
  }

  @Override
  public synchronized void start() {
    isRunning = true;
    int started = generation;
    for (ImportedProperties source : ImportedProperties.in(context.getEnvironment())) {
      Etcd etcd = clients.computeIfAbsent(source.clients(), ClientFactory::connect);
      watches.add(
          new ImportWatch(
              etcd, source.location(), context.getEnvironment(), properties -> apply(started, source, properties)));
    }
    watches.forEach(ImportWatch::start);
  }

  @Override
  public synchronized void stop() {
    isRunning = false;
    generation++;
    watches.forEach(ImportWatch::close);
    watches.clear();
    clients.values().forEach(Etcd::close);
    clients.clear();
  }

  @Override
  public synchronized boolean isRunning() {
    return isRunning;
  }

  @Override
  public void close() {
    stop();
    publisher.close();
  }

  private Optional<Exception> failure() {
    return watches.stream().flatMap(watch -> watch.failure().stream()).findFirst();
  }

  private synchronized void apply(int started, ImportedProperties source, Map<String, Object> properties) {
    MutablePropertySources sources = context.getEnvironment().getPropertySources();
    if (started != generation || !(sources.get(source.getName()) instanceof EnumerablePropertySource<?> previous)) {
      return;
    }
    Set<String> changed = new HashSet<>(properties.keySet());
    changed.addAll(List.of(previous.getPropertyNames()));
    changed.removeIf(name -> Objects.deepEquals(previous.getProperty(name), properties.get(name)));
    if (!changed.isEmpty()) {
      sources.replace(source.getName(), new ImportedProperties(source.location(), source.clients(), properties));
      liveProperties.values().forEach(LiveProperties::rebind);
      publisher.publish(changed);
    }
  }
}
