package dev.kvorum.recipes;

import dev.kvorum.client.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// The present problems of a [BackgroundRecipe], at most one for each source. A source is any object that identifies a
/// part of the recipe, such as a key. Thread-safe.
final class Failures {
  private static final int BACKLOG_MAX = 100;

  private final RecipeLog log;
  private final Listeners<Exception> listeners;
  private final Map<Object, Exception> present = new LinkedHashMap<>();
  private boolean isClosed;

  Failures(Scheduler scheduler, RecipeLog log) {
    this.log = log;
    this.listeners = new Listeners<>(scheduler, log, BACKLOG_MAX);
  }

  /// Logs the failure and tells the listeners, unless it repeats the source's present failure.
  synchronized void report(Object source, Exception failure) {
    if (isClosed) {
      return;
    }
    Exception before = present.put(source, failure);
    if (before == null || !before.toString().equals(failure.toString())) {
      log.warn(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
      listeners.publish(failure);
    }
  }

  synchronized void clear(Object source) {
    if (present.remove(source) != null) {
      listeners.setCurrent(oldest().orElse(null));
      if (present.isEmpty()) {
        log.info("recovered");
      }
    }
  }

  synchronized Optional<Exception> oldest() {
    return present.values().stream().findFirst();
  }

  synchronized Optional<Exception> of(Object source) {
    return Optional.ofNullable(present.get(source));
  }

  ListenerRegistration addListener(Consumer<? super Exception> listener) {
    return listeners.add(listener);
  }

  synchronized void close() {
    isClosed = true;
    listeners.close();
  }
}
