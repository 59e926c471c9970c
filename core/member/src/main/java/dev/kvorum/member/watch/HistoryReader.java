package dev.kvorum.member.watch;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.keys.KvView;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one read of the history at a time on a worker. Owned by the watch loop.
final class HistoryReader {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  interface Read<T> {
    T from(KvView view) throws CorruptionException;
  }

  private final WatchContext context;
  /// The view of the read that is in progress.
  private @Nullable KvView held;

  HistoryReader(WatchContext context) {
    this.context = context;
  }

  boolean isBusy() {
    return held != null;
  }

  /// @param then runs on the watch loop, while `view` is still open
  <T> void start(KvView view, Read<T> read, Consumer<T> then) {
    Invariant.check(held == null, "a reader has one read at a time");
    held = view.retain();
    submit(
        view,
        read,
        result -> {
          then.accept(result);
          close();
        });
  }

  /// The worker retains the view itself, because the loop can stop during the read.
  private <T> void submit(KvView view, Read<T> read, Consumer<T> then) {
    view.retain();
    try {
      context.workers().execute(() -> readNow(view, read, then));
    } catch (RejectedExecutionException full) {
      view.close();
      context.loop().schedule(RETRY_NANOS, () -> submit(view, read, then));
    }
  }

  private <T> void readNow(KvView view, Read<T> read, Consumer<T> then) {
    try (view) {
      T result = read.from(view);
      context.loop().execute(() -> then.accept(result));
    } catch (Throwable failure) {
      context.loop().execute(
          () -> {
            throw new IllegalStateException("reading history for watchers", failure);
          });
    }
  }

  void close() {
    if (held != null) {
      held.close();
      held = null;
    }
  }
}
