package dev.kvorum.recipes;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Operation;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.client.rpc.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Keeps a [Snapshot] of some ranges current: it opens a watch of each, reads them, and applies the events after that
/// read. Two watches do not report a transaction at the same time, so with several ranges, an event leads to a read.
///
/// Whenever a watch loses its server, all of that starts again. A watch could resume, but it does not detect every
/// restore of the cluster, and events of the restored history would then be applied to keys of the old history.
final class RangeFollower implements Follower {
  /// Its methods are called one at a time.
  interface Observer {
    void onSnapshot(Snapshot snapshot);

    /// The next snapshot is from a new read, and need not continue the history of the last one.
    default void onInterruption() {}

    /// The last snapshot is not from the cluster.
    default void onEarlierCopy() {}

    /// See [WatchListener#onSilence].
    default void onSilence() {}
  }

  private static final int PAGE_KEYS = 10_000;
  /// How often denied ranges are tried if none has keys. That may be their normal state.
  private static final long DENIED_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final BackgroundRecipe recipe;
  private final Etcd etcd;
  private final List<KeyRange> ranges;
  private final boolean skipsDenied;
  private final Observer observer;
  private final RetryingTask update;
  private final long createdNanos;
  private volatile List<KeyRange> denied = List.of();
  private volatile Snapshot snapshot = Snapshot.EMPTY;
  private volatile boolean hasLoaded;
  private volatile @Nullable RangeWatches watches;

  RangeFollower(BackgroundRecipe recipe, KeyRange range, Observer observer) {
    this(recipe, List.of(range), false, observer);
  }

  /// @param skipsDenied whether a range without permission keeps its keys while the others are followed
  RangeFollower(BackgroundRecipe recipe, List<KeyRange> ranges, boolean skipsDenied, Observer observer) {
    this.recipe = recipe;
    this.etcd = recipe.etcd;
    this.ranges = ranges.stream().distinct().toList();
    this.skipsDenied = skipsDenied;
    this.observer = observer;
    this.update = new RetryingTask(recipe, ReadSlots.of(etcd), this::update);
    this.createdNanos = etcd.scheduler().nanos();
  }

  Snapshot snapshot() {
    return snapshot;
  }

  /// Whether the snapshot is from the cluster.
  boolean hasLoaded() {
    return hasLoaded;
  }

  List<KeyRange> denied() {
    return denied;
  }

  @Override
  public Optional<Exception> whyBehind() {
    boolean isLate = !hasLoaded && etcd.scheduler().nanos() - createdNanos > RetryingTask.GRACE_NANOS;
    return recipe.failures.of(update)
        .or(() -> recipe.failures.of(this))
        .or(() -> isLate ? Optional.of(new RecipeException("the keys have not been read yet")) : Optional.empty());
  }

  /// Publishes an earlier copy of the keys, unless they have been read by now. @return whether it has
  synchronized boolean startFrom(Snapshot earlier) {
    if (hasLoaded) {
      return false;
    }
    publish(earlier);
    observer.onEarlierCopy();
    return true;
  }

  /// Like [#load], in the background. A failure is reported in time even if the read has to wait for a slot.
  void start() {
    update.request();
    etcd.scheduler().after(etcd.timeout().toNanos() + RetryingTask.GRACE_NANOS, this::reportUnlessLoaded);
  }

  private synchronized void reportUnlessLoaded() {
    if (!hasLoaded && recipe.failures.of(update).isEmpty()) {
      recipe.failures.report(update, NotDoneException.timedOut("the cluster has not answered earlier reads"));
    }
  }

  /// Returns when the observer has a snapshot. From then on, the ranges are followed in the background.
  void load() {
    Deadline deadline = etcd.scheduler().deadline(etcd.timeout());
    while (!tryLoad() && !recipe.isClosed()) {
      if (deadline.hasPassed()) {
        throw NotDoneException.timedOut("a compaction or a lost connection has interrupted each read of the keys");
      }
    }
  }

  private void update() {
    RangeWatches current = watches;
    if (current == null || current.isClosed()) {
      load();
    } else if (current.ranges().size() > 1) {
      try {
        publish(read(current.ranges()));
      } catch (RuntimeException | Error e) {
        current.close();
        throw e;
      }
    }
  }

  private boolean tryLoad() {
    RangeWatches opened = new RangeWatches(etcd);
    watches = opened;
    boolean isLoaded = false;
    try {
      ranges.forEach(range -> watch(opened, range));
      Snapshot read = read(opened.ranges());
      if (opened.isIntact() && !recipe.isClosed()) {
        finishLoad(opened, read);
        isLoaded = true;
      }
    } catch (RequestException e) {
      if (e.error() != EtcdError.COMPACTED) { // between two pages
        throw e;
      }
    } finally {
      if (!isLoaded) {
        opened.close();
      }
    }
    return isLoaded;
  }

  private void watch(RangeWatches opened, KeyRange range) {
    try {
      opened.add(range, new Updater(opened));
    } catch (RequestException e) {
      if (!skipsDenied || !Retry.isDenied(e)) {
        throw e;
      }
    }
  }

  private synchronized void finishLoad(RangeWatches opened, Snapshot read) {
    denied = ranges.stream().filter(range -> !opened.ranges().contains(range)).toList();
    hasLoaded = true;
    publish(read);
    List<Bytes> lost = denied.stream().filter(range -> !read.keysIn(range).isEmpty()).map(KeyRange::key).toList();
    if (lost.isEmpty()) {
      recipe.failures.clear(this);
    } else {
      recipe.failures.report(this, new RecipeException("permission denied: keeping the last keys of " + lost));
    }
    update.succeeded();
    opened.release();
    if (!denied.isEmpty()) {
      retryDenied(opened, lost.isEmpty() ? DENIED_RETRY_NANOS : Backoff.NANOS_MAX);
    }
  }

  private void retryDenied(RangeWatches current, long pauseNanos) {
    etcd.scheduler().after(pauseNanos, () -> {
      try {
        if (current.isClosed() || denied.stream().anyMatch(this::isPermitted)) {
          restart(current, new RecipeException("a permission has changed; reading the keys again"));
        } else {
          retryDenied(current, pauseNanos);
        }
      } catch (RuntimeException e) {
        restart(current, e);
      }
    });
  }

  private boolean isPermitted(KeyRange range) {
    try {
      etcd.keys().run(Get.of(range).only(Get.Detail.COUNT));
      return true;
    } catch (RequestException e) {
      if (Retry.isDenied(e)) {
        return false;
      }
      throw e;
    }
  }

  /// Keys outside of `readable` stay as they are.
  private Snapshot read(List<KeyRange> readable) {
    List<KeyValue> all = new ArrayList<>();
    long revision = snapshot.revision();
    if (readable.size() == 1) {
      for (GetResult page : etcd.keys().pages(Get.of(readable.get(0)), PAGE_KEYS)) {
        all.addAll(page.keyValues());
        revision = page.revision();
      }
    } else if (!readable.isEmpty()) {
      TxnResult result = etcd.keys().run(Txn.of(readable.stream().map(Get::of).toArray(Operation<?>[]::new)));
      IntStream.range(0, readable.size()).forEach(i -> all.addAll(result.got(i).keyValues()));
      revision = result.revision();
    }
    if (readable.size() < ranges.size()) {
      snapshot.stream().filter(kept -> readable.stream().noneMatch(range -> range.contains(kept.key())))
          .forEach(all::add);
    }
    return Snapshot.of(revision, all);
  }

  private synchronized void publish(Snapshot next) {
    snapshot = next;
    observer.onSnapshot(next);
  }

  /// Under the monitor, so that the next load ends after all of this.
  private synchronized void restart(RangeWatches current, Exception reason) {
    if (current.close()) {
      observer.onInterruption();
      update.failed(reason);
    }
  }

  void closeWatches() {
    RangeWatches current = watches;
    if (current != null) {
      current.close();
    }
  }

  private final class Updater implements WatchListener {
    private final RangeWatches current;

    Updater(RangeWatches current) {
      this.current = current;
    }

    @Override
    public void onChanges(Changes changes) {
      try {
        synchronized (RangeFollower.this) {
          if (current.isClosed() || changes.revision() <= snapshot.revision()) {
            return;
          }
          if (current.ranges().size() == 1) {
            publish(snapshot.with(changes));
          } else {
            update.request();
          }
        }
      } catch (RuntimeException | Error e) { // such as a full heap; later events must not be applied without these
        restart(current, new RecipeException(e.toString(), e));
      }
    }

    @Override
    public void onSilence() {
      synchronized (RangeFollower.this) {
        observer.onSilence();
      }
    }

    @Override
    public void onDisconnected() {
      restart(current, new RecipeException("the watch has lost its server; reading the keys again"));
    }

    @Override
    public void onError(RequestException reason) {
      restart(current, reason);
    }
  }
}
