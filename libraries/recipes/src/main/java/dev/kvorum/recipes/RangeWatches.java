package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Subscription;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// The watches of a [RangeFollower], from before one read of its ranges until the first of them loses its server. The
/// listener is not called before [#release]. Thread-safe.
final class RangeWatches {
  private final Etcd etcd;
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
  private final List<KeyRange> watched = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  RangeWatches(Etcd etcd) {
    this.etcd = etcd;
  }

  /// Returns when a server has confirmed the watch.
  void add(KeyRange range, WatchListener listener) {
    Executor afterRelease =
        task -> released.thenRunAsync(task, released.isDone() ? Runnable::run : etcd.scheduler()::run);
    subscriptions.add(etcd.watch(WatchRequest.of(range), afterRelease, listener));
    watched.add(range);
    if (isClosed()) {
      close();
    }
  }

  List<KeyRange> ranges() {
    return watched;
  }

  boolean isIntact() {
    return !isClosed() && subscriptions.stream().allMatch(each -> each.disconnections() == 0);
  }

  void release() {
    released.complete(null);
  }

  boolean isClosed() {
    return isClosed.get();
  }

  /// @return whether this is the first call
  boolean close() {
    boolean wasOpen = isClosed.compareAndSet(false, true);
    subscriptions.forEach(Subscription::close);
    return wasOpen;
  }
}
