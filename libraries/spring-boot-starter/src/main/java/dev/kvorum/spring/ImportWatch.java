package dev.kvorum.spring;

import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Subscription;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.client.rpc.Backoff;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads all imports again after each change, with a client of its own. The events of a watch are only the signal for
/// that, because the watches of two imports do not report a transaction at the same time.
final class ImportWatch implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ImportWatch.class.getName());

  private final Imports imports;
  private final Etcd etcd;
  private final Consumer<Imports.Reading> listener;
  private final Semaphore signals = new Semaphore(0);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile @Nullable Exception failure;

  /// @param listener called on one thread; the next read waits for it
  ImportWatch(Imports imports, Consumer<Imports.Reading> listener) {
    this.imports = imports;
    this.etcd = imports.connect();
    this.listener = listener;
  }

  void start() {
    etcd.scheduler().run(this::run);
  }

  Optional<Exception> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public void close() {
    closed.complete(null);
    signals.release();
    etcd.close();
  }

  private void run() {
    int failureCount = 0;
    while (!closed.isDone()) {
      try {
        etcd.scheduler().pause(failureCount == 0 ? 0 : Backoff.nanos(failureCount, etcd.scheduler().random()), closed);
        followUntilDisconnected();
        failureCount = 1;
      } catch (RuntimeException | InterruptedException e) {
        report(e);
        failureCount++;
      }
    }
  }

  /// A watch could resume by itself, but it does not detect every restore of the cluster.
  private void followUntilDisconnected() throws InterruptedException {
    Signal signal = new Signal();
    List<Subscription> watches = new ArrayList<>();
    try {
      Imports.Reading first = read();
      listener.accept(first);
      for (Import imported : first.keys().keySet()) {
        WatchRequest request = WatchRequest.of(imported.range()).fromRevision(first.revision() + 1);
        watches.add(etcd.watch(request, Runnable::run, signal));
      }
      failure = null;
      while (awaitChange(signal)) {
        listener.accept(read());
      }
    } finally {
      watches.forEach(Subscription::close);
    }
  }

  private boolean awaitChange(Signal signal) throws InterruptedException {
    signals.acquire();
    signals.drainPermits();
    return !signal.isDisconnected && !closed.isDone();
  }

  private Imports.Reading read() {
    return imports.read(etcd, warning -> LOG.log(Level.WARNING, warning));
  }

  private void report(Exception next) {
    Exception last = failure;
    if (!closed.isDone() && (last == null || !Objects.equals(last.getMessage(), next.getMessage()))) {
      LOG.log(Level.WARNING, "Cannot watch the imports from etcd, retrying: " + next.getMessage());
    }
    failure = next;
  }

  private final class Signal implements WatchListener {
    volatile boolean isDisconnected;

    @Override
    public void onChanges(Changes changes) {
      signals.release();
    }

    @Override
    public void onDisconnected() {
      isDisconnected = true;
      signals.release();
    }

    @Override
    public void onError(RequestException reason) {
      onDisconnected();
    }
  }
}
