package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.rpc.Deadline;
import dev.kvorum.recipes.Follower;
import dev.kvorum.recipes.InvalidValueException;
import dev.kvorum.recipes.PrefixCache;
import dev.kvorum.recipes.Snapshot;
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
final class EnvironmentUpdater implements SmartLifecycle, Follower, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(EnvironmentUpdater.class.getName());
  private static final boolean HAS_SPRING_CLOUD =
      ClassUtils.isPresent(
          "org.springframework.cloud.context.refresh.ContextRefresher", EnvironmentUpdater.class.getClassLoader());

  private final ConfigurableApplicationContext context;
  private final @Nullable Imports imports;
  private final Map<Class<?>, LiveProperties<?>> liveProperties = new LinkedHashMap<>();
  private final ChangePublisher publisher;
  private final LogLevels logLevels;

  /// The changes since the last refresh that has succeeded.
  private final Set<String> unrefreshed = ConcurrentHashMap.newKeySet();
  private ImportedProperties.Values applied;
  private @Nullable Etcd etcd;
  private volatile @Nullable PrefixCache cache;
  /// What the cache has until its first read.
  private Snapshot earlier = Snapshot.EMPTY;
  /// Set while the application's beans and listeners take a change, and later changes wait.
  private volatile @Nullable Deadline changeDeadline;
  private volatile boolean isRunning;

  /// @param imports null if there is nothing to follow
  EnvironmentUpdater(ConfigurableApplicationContext context, @Nullable Imports imports) {
    this.context = context;
    this.imports = imports;
    this.publisher = new ChangePublisher(context);
    this.logLevels = new LogLevels(context);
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
    if (followed != null && cache == null) {
      Etcd client = followed.connect();
      etcd = client;
      earlier = followed.applied();
      PrefixCache started = PrefixCache.start(client, followed.ranges(), earlier);
      cache = started;
      started.addListener((snapshot, events) -> {
        changeDeadline = client.scheduler().deadline(client.timeout());
        try {
          announce(apply(started, followed, snapshot));
        } finally {
          changeDeadline = null;
        }
      });
    }
  }

  @Override
  public synchronized void stop() {
    isRunning = false;
    if (imports != null && cache != null && cache.snapshot() != earlier && whyBehind().isEmpty()) {
      imports.save(); // the file records how long the properties were current
    }
    Optional.ofNullable(cache).ifPresent(PrefixCache::close);
    Optional.ofNullable(etcd).ifPresent(Etcd::close);
    cache = null;
    etcd = null;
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

  @Override
  public Optional<Exception> whyBehind() {
    PrefixCache running = cache;
    return imports == null || running == null
        ? Optional.empty()
        : running.whyBehind().or(() -> imports.refusalIn(running)).or(this::blockedChange);
  }

  private Optional<Exception> blockedChange() {
    return Optional.ofNullable(changeDeadline)
        .filter(Deadline::hasPassed)
        .map(passed -> new IllegalStateException("the refresh after a change has not ended within etcd.timeout"));
  }

  private Optional<Exception> failure() {
    return whyBehind().or(() -> imports == null ? Optional.empty() : imports.invalid().stream().findFirst());
  }

  /// @return the names of the changed properties
  private synchronized Set<String> apply(PrefixCache source, Imports followed, Snapshot snapshot) {
    if (source != cache || snapshot == earlier) { // a closed cache can make a late call
      return Set.of();
    }
    List<InvalidValueException> known = followed.invalid();
    followed.apply(snapshot, context.getEnvironment(), warning -> LOG.log(Level.WARNING, warning));
    followed.save();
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
      if (!HAS_SPRING_CLOUD || CloudRefresh.run(context, logLevels, Set.copyOf(unrefreshed))) {
        unrefreshed.clear();
      }
      publisher.publish(changed);
    }
  }
}
