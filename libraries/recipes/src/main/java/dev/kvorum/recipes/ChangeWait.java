package dev.kvorum.recipes;

import dev.kvorum.client.Changes;
import dev.kvorum.client.CompactedException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Subscription;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.client.rpc.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Waits for the first event of some watches. The wait also ends when a watch loses its server, because the cluster may
/// have been restored. The caller then reads the keys again.
final class ChangeWait implements WatchListener {
  private final CompletableFuture<Boolean> hasEvent = new CompletableFuture<>();
  private volatile @Nullable RequestException failure;

  private ChangeWait() {}

  /// @return whether an event has ended the wait
  /// @throws RequestException if a watch has failed
  static boolean await(Etcd etcd, Deadline deadline, WatchRequest... requests) throws InterruptedException {
    if (deadline.hasPassed()) {
      return false;
    }
    ChangeWait wait = new ChangeWait();
    List<Subscription> subscriptions = new ArrayList<>();
    try {
      for (WatchRequest request : requests) {
        subscriptions.add(etcd.watch(request, Runnable::run, wait));
      }
      if (!isAheadOfCluster(etcd, requests[0])) {
        etcd.scheduler().pause(deadline.leftNanos(), wait.hasEvent);
      }
    } finally {
      subscriptions.forEach(Subscription::close);
    }
    boolean hasEvent = wait.hasEvent.getNow(false);
    RequestException failure = wait.failure;
    if (!hasEvent && failure != null && !(failure instanceof CompactedException)) {
      throw failure;
    }
    return hasEvent;
  }

  /// True after a restore between the caller's read and the start of the watch, which would then miss events.
  private static boolean isAheadOfCluster(Etcd etcd, WatchRequest request) {
    Get probe = Get.of(KeyRange.of(request.range().key())).only(Get.Detail.COUNT);
    return request.revision() > etcd.keys().run(probe).revision() + 1;
  }

  @Override
  public void onChanges(Changes changes) {
    hasEvent.complete(true);
  }

  @Override
  public void onDisconnected() {
    hasEvent.complete(false);
  }

  @Override
  public void onError(RequestException reason) {
    failure = reason;
    hasEvent.complete(false);
  }
}
