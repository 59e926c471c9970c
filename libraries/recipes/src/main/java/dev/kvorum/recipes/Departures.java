package dev.kvorum.recipes;

import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.WatchRequest;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Finds out which of the instances in a [GracePeriod] have left on purpose. If the cluster does not tell, an instance
/// stays to the end of that period. Thread-safe.
final class Departures {
  private final Etcd etcd;
  private final KeyRange range;
  private final Consumer<KeyValue> listener;
  private final SerialTask task;
  private final Queue<KeyValue> unchecked = new ConcurrentLinkedQueue<>();
  /// The first revision of a history that is to be watched, or 0.
  private final AtomicLong missedFrom = new AtomicLong();
  /// Completes when the present watch of the history is to end.
  private volatile CompletableFuture<Void> historyEnd = new CompletableFuture<>();

  Departures(Etcd etcd, KeyRange range, Consumer<KeyValue> listener) {
    this.etcd = etcd;
    this.range = range;
    this.listener = listener;
    this.task = new SerialTask(ReadSlots.of(etcd), this::run);
  }

  /// @param firstMissed the first revision whose events the caller has not seen, or 0 if it has seen the deletions
  void check(List<KeyValue> deleted, long firstMissed) {
    if (!deleted.isEmpty()) {
      missedFrom.compareAndSet(0, firstMissed);
      unchecked.addAll(deleted);
      task.request();
    }
  }

  /// The calls are made one at a time.
  void cancel() {
    missedFrom.set(0);
    unchecked.clear();
    historyEnd.complete(null);
    historyEnd = new CompletableFuture<>();
  }

  private void run() {
    try {
      watchHistory();
      // Go's `DeleteEndpoint` and an operator delete the key, and leave its lease.
      for (KeyValue key = unchecked.poll(); key != null; key = unchecked.poll()) {
        if (etcd.leases().state(key.lease()).left().toSeconds() > 0) {
          listener.accept(key);
        }
      }
    } catch (RequestException | IllegalStateException e) {
      unchecked.clear();
    }
  }

  private void watchHistory() {
    CompletableFuture<Void> end = historyEnd;
    long revision = missedFrom.getAndSet(0);
    if (revision > 0) {
      end.thenRun(etcd.watch(WatchRequest.of(range).fromRevision(revision), Runnable::run, new Notices())::close);
    }
  }

  private final class Notices implements WatchListener {
    @Override
    public void onChanges(Changes changes) {
      changes.events().stream().map(Event::keyValue).filter(ServiceCodec::isLeaving).forEach(listener);
    }

    /// The history is compacted, or is that of a restored cluster.
    @Override
    public void onError(RequestException reason) {}
  }
}
