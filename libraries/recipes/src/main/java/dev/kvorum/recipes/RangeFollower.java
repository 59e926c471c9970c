package dev.kvorum.recipes;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Subscription;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.client.rpc.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a [Snapshot] of a range current: it opens a watch, reads the range, and applies the events after that read.
///
/// Whenever the watch loses its server, all of that starts again. A watch could resume, but it does not detect every
/// restore of the cluster, and events of the restored history would then be applied to keys of the old history.
final class RangeFollower {
  private static final int PAGE_KEYS = 10_000;

  private final BackgroundRecipe recipe;
  private final Etcd etcd;
  private final KeyRange range;
  private final Consumer<Snapshot> observer;
  private final RetryingTask reload;
  private volatile Snapshot snapshot = Snapshot.EMPTY;
  private volatile @Nullable Subscription subscription;

  /// @param observer receives each snapshot, one at a time
  RangeFollower(BackgroundRecipe recipe, KeyRange range, Consumer<Snapshot> observer) {
    this.recipe = recipe;
    this.etcd = recipe.etcd;
    this.range = range;
    this.observer = observer;
    this.reload = new RetryingTask(recipe, this::load);
  }

  Snapshot snapshot() {
    return snapshot;
  }

  /// Returns when the observer has a snapshot. From then on, the range is followed in the background.
  void load() {
    Deadline deadline = etcd.scheduler().deadline(etcd.timeout());
    while (!tryLoad() && !recipe.isClosed()) {
      if (deadline.hasPassed()) {
        throw NotDoneException.timedOut("a compaction or a lost connection has interrupted each read of the keys");
      }
    }
  }

  private boolean tryLoad() {
    CompletableFuture<Void> loaded = new CompletableFuture<>();
    Executor afterLoad = task -> loaded.thenRunAsync(task, loaded.isDone() ? Runnable::run : etcd.scheduler()::run);
    Subscription opened = etcd.watch(WatchRequest.of(range), afterLoad, new Updater());
    subscription = opened;
    try {
      Snapshot read = read();
      if (read != null && opened.disconnections() == 0 && !recipe.isClosed()) {
        publish(read);
        reload.succeeded();
        loaded.complete(null);
      }
      return loaded.isDone();
    } finally {
      if (!loaded.isDone()) {
        opened.close();
      }
    }
  }

  /// @return null after a compaction between two pages
  private @Nullable Snapshot read() {
    List<KeyValue> all = new ArrayList<>();
    long revision = 0;
    try {
      for (GetResult page : etcd.keys().pages(Get.of(range), PAGE_KEYS)) {
        all.addAll(page.keyValues());
        revision = page.revision();
      }
    } catch (RequestException e) {
      if (e.error() == EtcdError.COMPACTED) {
        return null;
      }
      throw e;
    }
    return new Snapshot(revision, KeyTree.of(all));
  }

  private void publish(Snapshot next) {
    snapshot = next;
    observer.accept(next);
  }

  void closeWatch() {
    Subscription current = subscription;
    if (current != null) {
      current.close();
    }
  }

  private final class Updater implements WatchListener {
    @Override
    public void onChanges(Changes changes) {
      try {
        if (changes.revision() > snapshot.revision()) {
          publish(snapshot.with(changes));
        }
      } catch (RuntimeException | Error e) { // such as a full heap; later events must not be applied without these
        restart(new RecipeException(e.toString(), e));
      }
    }

    @Override
    public void onDisconnected() {
      restart(new RecipeException("the watch has lost its server; reading the keys again"));
    }

    @Override
    public void onError(RequestException reason) {
      restart(reason);
    }

    private void restart(Exception reason) {
      closeWatch();
      reload.failed(reason);
    }
  }
}
