package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// A [Watch] that calls a [WatchListener]. It has the same guarantees, and uses no thread while nothing changes. A
/// listener that blocks delays only its own watch, and the changes that wait for it take bounded memory. Thread-safe.
public final class Subscription implements AutoCloseable {
  /// After this many revisions, the executor's other tasks get a turn.
  private static final int BATCH_MAX = 256;

  private final Watch watch;
  private final Scheduler scheduler;
  private final Executor executor;
  private final WatchListener listener;
  private final ClientLog log;
  /// Signals that no batch has handled yet. Above 0, a batch is scheduled or runs.
  private final AtomicLong signals = new AtomicLong();
  private volatile boolean isClosed;
  /// Only the running batch uses it.
  private long reportedDisconnections;

  Subscription(Watch watch, Scheduler scheduler, Executor executor, WatchListener listener) {
    this.watch = watch;
    this.scheduler = scheduler;
    this.executor = executor;
    this.listener = listener;
    this.log = new ClientLog(scheduler);
    watch.observe(this::signal);
  }

  /// How often the watch has lost its server so far. The listener may not have been told yet.
  public long disconnections() {
    return watch.disconnections();
  }

  /// Ends the watch. It does not wait for a callback that is under way.
  @Override
  public void close() {
    isClosed = true;
    watch.close();
  }

  private void signal() {
    if (!isClosed && signals.getAndIncrement() == 0) {
      scheduler.run(this::submitBatch);
    }
  }

  /// Not on the thread that reads the stream, because the executor may block, or run the task directly.
  private void submitBatch() {
    try {
      executor.execute(this::runBatch);
    } catch (RuntimeException e) {
      end(new NotDoneException(GrpcCode.CANCELED, "the executor of the watch has rejected a task", e));
    }
  }

  private void runBatch() {
    long handled = signals.get();
    boolean hasMore = true;
    for (int count = 0; hasMore && count < BATCH_MAX; count++) {
      hasMore = deliverNext();
    }
    if (!isClosed && (hasMore || signals.addAndGet(-handled) > 0)) {
      scheduler.run(this::submitBatch);
    }
  }

  /// @return false if nothing was left to deliver
  private boolean deliverNext() {
    Changes next;
    try {
      next = watch.poll();
    } catch (RequestException e) {
      end(e);
      return false;
    }
    if (!isClosed && reportedDisconnections != watch.disconnections()) {
      reportedDisconnections = watch.disconnections();
      call(listener::onDisconnected);
    }
    if (watch.takeSilence() && !isClosed) {
      call(listener::onSilence);
    }
    if (next == null || isClosed) {
      return false;
    }
    call(() -> listener.onChanges(next));
    return true;
  }

  private void end(RequestException reason) {
    if (!isClosed) {
      close();
      call(() -> listener.onError(reason));
    }
  }

  private void call(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      log.add(ClientLog.Topic.LISTENER, "the listener of a watch has failed", e);
    }
  }
}
