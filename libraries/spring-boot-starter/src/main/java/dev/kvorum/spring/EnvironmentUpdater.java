package dev.kvorum.spring;

import dev.kvorum.recipes.InvalidValueException;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/// Applies changes in etcd to the environment and to all [LiveProperties] while the context runs. Changes and bindings
/// hold this object's monitor, so a binding never sees a part of a change.
final class EnvironmentUpdater implements SmartLifecycle, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(EnvironmentUpdater.class.getName());
  private static final boolean HAS_SPRING_CLOUD =
      ClassUtils.isPresent(
          "org.springframework.cloud.context.refresh.ContextRefresher", EnvironmentUpdater.class.getClassLoader());

  private final ConfigurableApplicationContext context;
  private final @Nullable Imports imports;
  private final Map<Class<?>, LiveProperties<?>> liveProperties = new LinkedHashMap<>();
  private final ChangePublisher publisher;

  /// The changes since the last refresh that has succeeded.
  private final Set<String> unrefreshed = ConcurrentHashMap.newKeySet();
  private ImportedProperties.Values applied;
  private volatile @Nullable ImportWatch watch;
  private volatile boolean isRunning;

  /// Counts the stops, so that a late call from a closed watch is ignored.
  private int generation;

  /// @param imports null if there is nothing to follow
  EnvironmentUpdater(ConfigurableApplicationContext context, @Nullable Imports imports) {
    this.context = context;
    this.imports = imports;
    this.publisher = new ChangePublisher(context);
    this.applied = imports == null ? ImportedProperties.Values.NONE : imports.values();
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
    Imports followed = imports;
    if (followed != null) {
      int started = generation;
      watch = new ImportWatch(followed, reading -> announce(apply(started, followed, reading)));
      watch.start();
    }
  }

  @Override
  public synchronized void stop() {
    isRunning = false;
    generation++;
    Optional.ofNullable(watch).ifPresent(ImportWatch::close);
    watch = null;
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public void close() {
    stop();
    publisher.close();
  }

  private Optional<Exception> failure() {
    return Optional.ofNullable(watch)
        .flatMap(ImportWatch::failure)
        .or(() -> imports == null ? Optional.empty() : imports.invalid().stream().findFirst());
  }

  /// @return the names of the changed properties
  private synchronized Set<String> apply(int started, Imports followed, Imports.Reading reading) {
    if (started != generation) {
      return Set.of();
    }
    List<InvalidValueException> known = followed.invalid();
    followed.apply(reading, context.getEnvironment());
    followed.invalid().stream()
        .filter(invalid -> !known.contains(invalid))
        .forEach(invalid -> LOG.log(Level.WARNING, "Keeping the last valid properties: " + invalid.getMessage()));
    Set<String> changed = followed.values().changesSince(applied);
    applied = followed.values();
    if (!changed.isEmpty()) {
      liveProperties.values().forEach(LiveProperties::rebind);
    }
    return changed;
  }

  /// Without the monitor, because a refresh waits for threads that create beans.
  private void announce(Set<String> changed) {
    if (!changed.isEmpty()) {
      unrefreshed.addAll(changed);
      if (!HAS_SPRING_CLOUD || CloudRefresh.run(context, Set.copyOf(unrefreshed))) {
        unrefreshed.clear();
      }
      publisher.publish(changed);
    }
  }
}
