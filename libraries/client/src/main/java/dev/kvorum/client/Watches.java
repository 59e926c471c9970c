package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// All watches of a client, on one [WatchStream]. When the stream breaks, the next one is opened, maybe to another
/// member, and each watch resumes there from its [WatchPosition].
///
/// One thread reads the stream. It never waits for the application.
final class Watches implements AutoCloseable {
  private static final String METHOD = "etcdserverpb.Watch/Watch";
  /// A member without a leader ends the stream. Otherwise its watchers would silently miss events.
  private static final CallOptions OPTIONS = new CallOptions(null, Map.of("hasleader", "true"));

  private final Calls calls;
  private final Keys keys;
  private final Scheduler scheduler;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final ReentrantLock lock = new ReentrantLock();

  // all that follows is guarded by the lock

  private final WatchVerifier verifier;
  private final WatchMonitor monitor;
  private final Set<Watch> open = new LinkedHashSet<>();
  private @Nullable WatchStream stream;
  private boolean isReading;
  private volatile boolean isClosed;
  /// Why the last stream ended; null once a stream has had a response.
  private volatile @Nullable String streamFailure;

  Watches(Requests requests) {
    this.calls = requests.calls();
    this.keys = new Keys(requests);
    this.scheduler = requests.scheduler();
    this.verifier = new WatchVerifier(this);
    this.monitor = new WatchMonitor(this, verifier, requests);
  }

  ReentrantLock lock() {
    return lock;
  }

  void locked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } finally {
      lock.unlock();
    }
  }

  /// Of the client itself, not of a view.
  Duration timeout() {
    return keys.patience();
  }

  Set<Watch> all() {
    return open;
  }

  /// Null between two streams.
  @Nullable WatchStream stream() {
    return stream;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// @return a watch that a server has taken on
  /// @throws RequestException when none has within `patience`
  Watch open(Namespace namespace, WatchRequest request, Duration patience) {
    if (isClosed) {
      throw new IllegalStateException(Requests.CLOSED);
    }
    Watch watch = start(namespace, request);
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

  /// Begins a watch without waiting for a server.
  Watch start(Namespace namespace, WatchRequest request) {
    return start(namespace, request, null);
  }

  /// @param listener of a lock; runs when the watch has changes, has resumed or has ended; it must not block
  Watch start(Namespace namespace, WatchRequest request, @Nullable Runnable listener) {
    Watch watch = new Watch(this, keys.in(namespace), request, listener);
    locked(() -> add(watch));
    return watch;
  }

  private void add(Watch watch) {
    if (isClosed) {
      watch.end(new NotDoneException(GrpcCode.CANCELED, Requests.CLOSED));
      return;
    }
    open.add(watch);
    if (!isReading) {
      isReading = true;
      scheduler.run(this::read);
    }
    register(watch);
    monitor.start();
  }

  /// Creates the watch on the server. Without a stream, that is done when the next stream begins.
  void register(Watch watch) {
    if (stream == null || watch.isBehind() || !open.contains(watch)) {
      return;
    }
    if (watch.needsVerification()) {
      verifier.add(watch);
    } else {
      stream.add(watch);
    }
  }

  /// Ends a watch for good.
  void forget(Watch watch, RequestException reason) {
    locked(
        () -> {
          watch.end(reason);
          verifier.remove(watch);
          if (open.remove(watch) && stream != null) {
            stream.remove(watch);
          }
        });
  }

  /// Why no server confirms a watch, or null if that is unknown.
  @Nullable String whyUnanswered() {
    String connectionFailure = calls.connectionFailure();
    return connectionFailure == null ? streamFailure : connectionFailure;
  }

  /// From stream to stream, as long as a watch is open.
  private void read() {
    int failures = 0;
    while (awaitNextStream(failures)) {
      long begunNanos = scheduler.nanos();
      try (CallStream call = calls.open(METHOD, OPTIONS)) {
        locked(() -> begin(new WatchStream(call, scheduler::run)));
        for (byte[] message = call.next(); message != null; message = call.next()) {
          streamFailure = null;
          WatchAnswer answer = WatchAnswer.decode(message);
          locked(() -> dispatch(answer));
        }
      } catch (CallException e) {
        streamFailure = e.text();
        refuse(e);
      } catch (WireFormatException e) {
        refuse(Verdict.unreadable(e));
      } catch (InterruptedException e) {
        // only close() ends this thread; the watches resume on the next stream
      } catch (RuntimeException | Error e) {
        forgetAll(new NotDoneException(GrpcCode.INTERNAL, "watching has failed: " + e, e));
      }
      failures = scheduler.nanos() - begunNanos > Backoff.NANOS_MAX ? 0 : failures + 1;
    }
  }

  /// Pauses after streams that did not last. @return false if no watch is left, and the reader ends
  private boolean awaitNextStream(int failures) {
    locked(
        () -> {
          stream = null;
          open.forEach(Watch::streamEnded);
        });
    try {
      if (failures > 0) {
        scheduler.pause(Backoff.nanos(failures, scheduler.random()), closed);
      }
    } catch (InterruptedException e) {
      // only close() ends the reader
    }
    lock.lock();
    try {
      isReading = !open.isEmpty();
      return isReading;
    } finally {
      lock.unlock();
    }
  }

  private void begin(WatchStream next) {
    stream = next;
    List<Watch> resuming = new ArrayList<>(open);
    resuming.sort(Comparator.comparing(watch -> !watch.isForLock()));
    resuming.forEach(Watch::streamChanged);
    resuming.forEach(this::register);
    if (isClosed) {
      reconnect();
    }
  }

  private void dispatch(WatchAnswer answer) {
    WatchStream current = stream;
    if (current == null) {
      return;
    }
    for (WatchStream.Delivery delivery : current.route(answer)) {
      if (stream == current) {
        deliver(current, delivery.watch(), delivery.answer());
      }
    }
  }

  private void deliver(WatchStream current, Watch watch, WatchAnswer answer) {
    try {
      watch.position().requireCluster(answer.clusterId());
      if (answer.compactRevision() > 0) {
        watch.position().compacted(answer.compactRevision());
        current.remove(watch);
        register(watch);
      } else if (answer.isCanceled()) {
        canceled(watch, answer);
      } else {
        watch.receive(watch.keys().namespace().removeFromEvents(answer));
        monitor.received(current, watch, answer);
        if (watch.isBehind()) {
          current.remove(watch);
        }
      }
    } catch (CompactedException e) {
      forget(watch, e);
    }
  }

  /// The server has ended a watch that its user has not.
  private void canceled(Watch watch, WatchAnswer answer) {
    String reason = answer.cancelReason();
    if (reason.isEmpty() && answer.isCreated()) {
      forget(watch, refusal(WatchCancelReason.EMPTY_RANGE.text())); // etcd's grpc-proxy does not give this reason
    } else if (reason.isEmpty() || calls.renewToken(reason)) {
      reconnect();
    } else {
      forget(watch, refusal(reason));
    }
  }

  /// Ends the stream. Its unread answers are ignored: otherwise each refusal among them would cost a login.
  void reconnect() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  /// Cancel reasons are statuses as Go prints them: `rpc error: code = PermissionDenied desc = …`.
  private static NotDoneException refusal(String reason) {
    String text = reason.replaceFirst("^rpc error: code = \\w+ desc = ", "");
    EtcdError error = EtcdError.typedByMessage(text);
    return new NotDoneException(error == null ? GrpcCode.UNKNOWN : error.code(), text);
  }

  /// A stream has ended. Any refusal ends a watch that no server has confirmed yet. A confirmed watch ends only if etcd
  /// itself has refused it, not a proxy, and if another member or a new token cannot help.
  private void refuse(CallException failure) {
    if (Verdict.of(failure, 0) != Verdict.REFUSED) {
      return;
    }
    EtcdError error = EtcdError.typedByMessage(failure.text());
    boolean isFinal = error != null && error != EtcdError.NOT_SUPPORTED_FOR_LEARNER;
    if (calls.renewToken(failure.text())) {
      return;
    }
    locked(
        () -> {
          for (Watch watch : List.copyOf(open)) {
            if (isFinal || !watch.isStanding()) {
              forget(watch, new NotDoneException(failure.code(), failure.text(), failure));
            }
          }
        });
  }

  @Override
  public void close() {
    locked(
        () -> {
          isClosed = true;
          reconnect();
          forgetAll(new NotDoneException(GrpcCode.CANCELED, Requests.CLOSED));
        });
    closed.complete(null);
  }

  private void forgetAll(RequestException reason) {
    locked(() -> List.copyOf(open).forEach(watch -> forget(watch, reason)));
  }
}
