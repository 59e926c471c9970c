package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A recipe that works in the background until it is closed. After a failure it tries again for as long as its client
/// is open. Each failure is logged, and is available from [#failure] and [#onFailure].
///
/// Listeners are called on the client's threads, which are daemons. The calls of one listener are made one at a time,
/// in order. A listener may block or throw: that affects neither the recipe nor other listeners.
public abstract sealed class BackgroundRecipe implements AutoCloseable
    permits PrefixCache, LiveConfig, ServiceDiscovery, ServiceRegistration, LeaderSelector {
  final Etcd etcd;
  final RecipeLog log;
  final Failures failures;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  BackgroundRecipe(Etcd etcd, String kind, String name) {
    this.etcd = etcd;
    this.log = new RecipeLog(kind, name);
    this.failures = new Failures(etcd.scheduler(), log);
  }

  /// The oldest problem that is not resolved, such as an outage, missing rights or an invalid value. It suits a health
  /// check. A silent network failure shows only after the client's timeouts.
  public final Optional<Exception> failure() {
    return failures.oldest();
  }

  /// Calls `listener` with a present problem, if there is one, and with each new problem.
  public final ListenerRegistration onFailure(Consumer<? super Exception> listener) {
    return failures.addListener(listener);
  }

  /// Stops the recipe, and leaves its client open. It does not wait for listeners, and does not fail in an outage.
  @Override
  public final void close() {
    if (isClosed.compareAndSet(false, true)) {
      failures.close();
      stop();
    }
  }

  final boolean isClosed() {
    return isClosed.get();
  }

  final void startOrClose(Runnable start) {
    try {
      Retry.requireOpen(etcd);
      start.run();
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /// Listeners that need only the newest state.
  final <T> Listeners<T> stateListeners() {
    return new Listeners<>(etcd.scheduler(), log, 1);
  }

  /// Runs once, at the first [#close].
  abstract void stop();
}
