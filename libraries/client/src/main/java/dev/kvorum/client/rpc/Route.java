package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The connection to one member, which is re-established when it is lost. Guarded by the cluster's lock.
final class Route {
  private static final long WAIT_NANOS = 50_000_000;
  private static final long WAIT_NANOS_MAX = 3_000_000_000L;
  /// A connection was a good one if it served a call or lasted this long.
  private static final long GOOD_NANOS = 1_000_000_000;

  private final Cluster cluster;
  private final Endpoint endpoint;

  private @Nullable Connection connection;
  private @Nullable IOException failure;
  /// Numbers the connections, so that events of an older one can be ignored.
  private int attempt;
  private int failures;
  private long readyNanos;
  /// Whether the present attempt has a socket.
  private boolean dialled;
  /// Whether there is neither a connection nor an attempt, running or scheduled.
  private boolean idle = true;
  private boolean closed;

  Route(Cluster cluster, Endpoint endpoint) {
    this.cluster = cluster;
    this.endpoint = endpoint;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /// The connection for new calls, or null.
  @Nullable Connection connection() {
    return connection;
  }

  /// Why there is no connection; null while the first is being made, and when there is one.
  @Nullable IOException failure() {
    return failure;
  }

  /// Why no call can go to this member at present.
  String whyUnusable() {
    if (connection != null) {
      return connection.whyUnusable();
    }
    if (failure != null) {
      return FailureText.connectionError(failure);
    }
    return dialled
        ? endpoint + " has accepted the connection, but has not sent its HTTP/2 preface"
        : "still connecting to " + endpoint + ": the name lookup, TCP or TLS has not finished";
  }

  void connectIfIdle() {
    if (idle) {
      failure = null;
      dialled = false;
      connect();
    }
  }

  void connect() {
    idle = false;
    int current = ++attempt;
    try {
      cluster.thread("reads from " + endpoint, () -> serve(current)).start();
    } catch (OutOfMemoryError noThread) {
      lost(current, new IOException("transport: " + noThread, noThread));
    }
  }

  private void serve(int current) {
    try (Line line = Dialler.dial(endpoint, cluster.settings().tls(), System.getenv(), cluster.connectMillis())) {
      Connection made;
      cluster.lock.lock();
      try {
        dialled = true;
        made = new Connection(cluster, this, line);
      } finally {
        cluster.lock.unlock();
      }
      lost(current, made.run());
    } catch (IOException e) {
      lost(current, e);
    } catch (RuntimeException | Error e) {
      lost(current, new IOException("transport: " + e, e));
    }
  }

  void ready(Connection made) {
    if (closed) {
      made.retire();
      return;
    }
    connection = made;
    failure = null;
    readyNanos = System.nanoTime();
    ConnectionObserver observer = cluster.observer();
    if (observer != null) {
      observer.connected(endpoint.text());
    }
    cluster.connected(made);
  }

  /// A connection takes no more calls.
  void leaves(Connection leaving, IOException why) {
    if (connection == leaving) {
      again(why);
    }
  }

  private void lost(int current, IOException why) {
    cluster.lock.lock();
    try {
      if (current == attempt) {
        again(why);
      }
    } finally {
      cluster.lock.unlock();
    }
  }

  private void report(IOException why) {
    ConnectionObserver observer = cluster.observer();
    if (observer != null && connection != null) {
      observer.disconnected(endpoint.text(), String.valueOf(why.getMessage()), connection.endsOrderly());
    } else if (observer != null && !closed) {
      observer.connectFailed(endpoint.text(), String.valueOf(why.getMessage()));
    }
  }

  /// Reconnects: at once after a working connection, and otherwise with backoff.
  private void again(IOException why) {
    report(why);
    failure = why;
    boolean wasGood = connection != null && (connection.hasServed() || System.nanoTime() - readyNanos > GOOD_NANOS);
    connection = null;
    cluster.compareMembers();
    if (closed) {
      return;
    }
    if (cluster.isOnDemand()) {
      attempt++;
      idle = true;
      if (wasGood) {
        cluster.dispatch();
      } else {
        String text = FailureText.connectionError(why);
        cluster.refuseWaiting(exchange -> true, new CallException(GrpcCode.UNAVAILABLE, text, false, why));
      }
      return;
    }
    failures = wasGood ? 0 : failures + 1;
    long wait = Math.min(WAIT_NANOS_MAX, WAIT_NANOS << Math.min(failures, 10));
    int next = ++attempt;
    cluster.after(
        failures == 0 ? 0 : (long) (wait * ThreadLocalRandom.current().nextDouble(0.8, 1.2)),
        () -> {
          cluster.lock.lock();
          try {
            if (!closed && next == attempt) {
              connect();
            }
          } finally {
            cluster.lock.unlock();
          }
        });
  }

  /// Is not used any more. Calls that are under way go on.
  void close() {
    closed = true;
    if (connection != null) {
      connection.retire();
    }
  }
}
