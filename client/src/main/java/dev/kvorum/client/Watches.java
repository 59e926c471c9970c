package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// All watches of a client, on one stream. When it breaks, the next one is opened, maybe to another member, and each
/// watch is registered there from the first revision that it has not told.
///
/// One thread reads the stream and never waits for anybody's user; another writes to it, so that a server which takes
/// no more until it is read cannot hold up the reader. A registration has an id of its own: what still comes for an
/// earlier one is nobody's.
final class Watches implements AutoCloseable {
  private static final String METHOD = "etcdserverpb.Watch/Watch";
  /// A member without a leader ends the stream: its watchers would hear nothing, and not know.
  private static final CallOptions OPTIONS = new CallOptions(null, Map.of("hasleader", "true"));
  private static final long IDLE_SECONDS = 10;

  private final Calls calls;
  private final ReentrantLock lock = new ReentrantLock();
  private final ThreadPoolExecutor writer;

  // all that follows is guarded by the lock

  private final Condition wanted = lock.newCondition();
  private final Set<Watch> open = new LinkedHashSet<>();
  private final Map<Long, Watch> registered = new HashMap<>();
  /// Registrations are answered in order, and a refusal does not say whose it is.
  private final Deque<Long> unanswered = new ArrayDeque<>();
  private @Nullable CallStream stream;
  private @Nullable Thread reader;
  private long lastId;
  private boolean isClosed;

  Watches(Calls calls) {
    this.calls = calls;
    this.writer =
        new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            task -> daemon("etcd-watch-writer", task));
    writer.allowCoreThreadTimeOut(true);
  }

  private static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  ReentrantLock lock() {
    return lock;
  }

  Condition condition() {
    return lock.newCondition();
  }

  /// @return a watch that a server has taken on
  /// @throws RequestException when none has within `patience`
  Watch open(WatchRequest request, Duration patience) {
    Watch watch = new Watch(this, request);
    begin(watch);
    boolean isStanding = false;
    try {
      watch.awaitStanding(patience);
      isStanding = true;
      return watch;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotDoneException(GrpcCode.CANCELED, "interrupted while a watch was opened", e);
    } finally {
      if (!isStanding) {
        watch.close();
      }
    }
  }

  private void begin(Watch watch) {
    lock.lock();
    try {
      if (isClosed) {
        throw new IllegalStateException("the client is closed");
      }
      open.add(watch);
      if (reader == null) {
        reader = daemon("etcd-watches", this::read);
        reader.start();
      }
      register(watch);
      wanted.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Asks the server for all from the watch's next revision on, if there is a stream; else that is done once there is.
  void register(Watch watch) {
    if (stream == null || watch.isBehind() || !open.contains(watch)) {
      return;
    }
    watch.registerAs(++lastId);
    registered.put(lastId, watch);
    unanswered.add(lastId);
    write(stream, WatchAnswer.create(lastId, watch.request(), watch.nextRevision()));
  }

  /// Ends a watch for good.
  void forget(Watch watch, RequestException reason) {
    lock.lock();
    try {
      watch.end(reason);
      if (open.remove(watch)) {
        unregister(watch);
      }
    } finally {
      lock.unlock();
    }
  }

  private void unregister(Watch watch) {
    if (registered.remove(watch.id()) != null && stream != null) {
      write(stream, WatchAnswer.cancel(watch.id()));
    }
  }

  private void write(CallStream to, byte[] message) {
    writer.execute(
        () -> {
          try {
            to.send(message);
          } catch (CallException e) {
            // the reader hears it, too, and opens the next
          }
        });
  }

  /// From stream to stream, as long as the client is open.
  private void read() {
    int failures = 0;
    while (awaitWork(failures)) {
      long begunNanos = System.nanoTime();
      try (CallStream next = calls.open(METHOD, OPTIONS)) {
        begin(next);
        for (byte[] message = next.next(); message != null; message = next.next()) {
          hear(WatchAnswer.decode(message));
        }
      } catch (CallException e) {
        refuse(e);
      } catch (WireFormatException e) {
        refuse(Verdict.unreadable(e));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        close();
      } catch (RuntimeException e) {
        forgetAll(new NotDoneException(GrpcCode.INTERNAL, "watching has failed: " + e, e));
      }
      failures = System.nanoTime() - begunNanos > Backoff.NANOS_MAX ? 0 : failures + 1;
    }
  }

  /// Waits until somebody watches, and for a while after streams that did not last.
  private boolean awaitWork(int failures) {
    lock.lock();
    try {
      stream = null;
      registered.clear();
      unanswered.clear();
      if (failures > 0 && !isClosed) {
        long pauseNanos = Backoff.nanos(failures);
        while (pauseNanos > 0 && !isClosed) {
          pauseNanos = wanted.awaitNanos(pauseNanos);
        }
      }
      while (open.isEmpty() && !isClosed) {
        wanted.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
    return !isClosed;
  }

  private void begin(CallStream next) {
    lock.lock();
    try {
      stream = next;
      open.forEach(this::register);
      if (isClosed) {
        next.close();
      }
    } finally {
      lock.unlock();
    }
  }

  private void hear(WatchAnswer answer) {
    lock.lock();
    try {
      long id = answer.isCreated() && !unanswered.isEmpty() ? unanswered.remove() : answer.id();
      Watch watch = registered.get(id);
      if (watch == null) {
        return;
      }
      if (answer.isCanceled()) {
        registered.remove(id);
        hearEnd(watch, answer);
      } else if (answer.isCreated()) {
        watch.stand(answer.revision());
      } else {
        watch.tell(answer);
        if (watch.isBehind()) {
          unregister(watch);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /// The server has ended a watch that its user has not.
  private void hearEnd(Watch watch, WatchAnswer answer) {
    String reason = answer.cancelReason();
    if (answer.compactRevision() > 0) {
      forget(watch, new CompactedException(watch.nextRevision(), answer.compactRevision()));
    } else if (reason.isEmpty() || calls.renewToken(reason)) {
      restart();
    } else {
      forget(watch, refusal(reason));
    }
  }

  /// What is left to read on the old stream is nobody's: else each refusal there would cost a log-in.
  private void restart() {
    registered.clear();
    if (stream != null) {
      stream.close();
    }
  }

  /// Cancel reasons are statuses as Go prints them: `rpc error: code = PermissionDenied desc = …`.
  private static NotDoneException refusal(String reason) {
    String text = reason.replaceFirst("^rpc error: code = \\w+ desc = ", "");
    EtcdError error = EtcdError.typedByMessage(text);
    return new NotDoneException(error == null ? GrpcCode.UNKNOWN : error.code(), text);
  }

  /// A stream has ended. Whoever is not told anything yet may hear of any refusal; a watch that stood ends only if etcd
  /// itself has refused it, not something between.
  private void refuse(CallException failure) {
    if (Verdict.of(failure, 0) != Verdict.REFUSED) {
      return;
    }
    boolean isEtcds = EtcdError.typedByMessage(failure.text()) != null;
    lock.lock();
    try {
      for (Watch watch : List.copyOf(open)) {
        if (isEtcds || !watch.isStanding()) {
          forget(watch, new NotDoneException(failure.code(), failure.text(), failure));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      restart();
      forgetAll(new NotDoneException(GrpcCode.CANCELED, "the client is closed"));
      wanted.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void forgetAll(RequestException reason) {
    lock.lock();
    try {
      List.copyOf(open).forEach(watch -> forget(watch, reason));
    } finally {
      lock.unlock();
    }
  }
}
