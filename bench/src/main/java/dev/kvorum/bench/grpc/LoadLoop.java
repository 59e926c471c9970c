package dev.kvorum.bench.grpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// All clients of one run: the connections to one server, and the one thread that serves them.
///
/// That thread is the caller of [#run].
public final class LoadLoop implements AutoCloseable {
  /// A shorter [#turn] polls, which costs processor time.
  public static final long SELECT_NANOS_MIN = 1_500_000;

  private static final long CALL_NANOS_MAX = 30_000_000_000L;
  private static final long POLL_NANOS = 50_000;

  private final Endpoint endpoint;
  private final Selector selector = Selector.open();
  private final List<Http2Connection> connections = new ArrayList<>();
  private final ByteBuffer readBuffer = ByteBuffer.allocate(256 << 10);
  private boolean toleratesLosses;

  public LoadLoop(Endpoint endpoint) throws IOException {
    this.endpoint = endpoint;
  }

  public Http2Connection connect() throws IOException {
    return connect(Http2Connection.USUAL_WINDOW_BYTES);
  }

  public Http2Connection connect(int windowBytes) throws IOException {
    return connect(endpoint, windowBytes);
  }

  /// To another member than the loop's own.
  public Http2Connection connect(Endpoint member, int windowBytes) throws IOException {
    Http2Connection connection = new Http2Connection(member, selector, windowBytes);
    connections.add(connection);
    return connection;
  }

  /// From now on a lost connection ends its calls as UNAVAILABLE ([Http2Connection#isLost]), and the loop goes on;
  /// otherwise it ends the loop.
  public void tolerateLosses() {
    toleratesLosses = true;
  }

  /// Serves the connections for `nanos`, or until `done` says so. Tells whether `done` did.
  public boolean run(long nanos, BooleanSupplier done) throws IOException {
    long deadline = System.nanoTime() + nanos;
    for (Http2Connection connection : connections) {
      connection.flush();
    }
    while (!done.getAsBoolean()) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      selector.select(Math.max(1, left / 1_000_000));
      serveSelected();
    }
    return true;
  }

  /// Sends what is waiting, serves what has arrived, and returns after at most `nanos`, a few hundred microseconds
  /// included: a selector's milliseconds are too coarse for paced callers.
  public void turn(long nanos) throws IOException {
    for (int i = 0; i < connections.size(); i++) {
      flush(connections.get(i));
    }
    if (nanos >= SELECT_NANOS_MIN) {
      selector.select(nanos / 1_000_000);
    } else if (selector.selectNow() == 0) {
      LockSupport.parkNanos(Math.min(nanos, POLL_NANOS));
      selector.selectNow();
    }
    serveSelected();
    if (toleratesLosses) {
      connections.removeIf(Http2Connection::isLost);
    }
  }

  private void serveSelected() throws IOException {
    for (SelectionKey key : selector.selectedKeys()) {
      Http2Connection connection = (Http2Connection) key.attachment();
      try {
        if (key.isReadable()) {
          connection.read(readBuffer);
        }
        connection.flush();
      } catch (IOException | CancelledKeyException e) {
        onLoss(connection, e);
      }
    }
    selector.selectedKeys().clear();
  }

  private void flush(Http2Connection connection) throws IOException {
    try {
      if (!connection.isLost()) {
        connection.flush();
      }
    } catch (IOException | CancelledKeyException e) {
      onLoss(connection, e);
    }
  }

  private void onLoss(Http2Connection connection, Exception e) throws IOException {
    IOException reason = e instanceof IOException io ? io : new IOException("closed", e);
    if (!toleratesLosses) {
      throw reason;
    }
    connection.lose(reason);
  }

  public void run(long nanos) throws IOException {
    run(nanos, () -> false);
  }

  /// One call, waited for. Throws [RefusedException] when the status is not OK.
  public byte[] call(Http2Connection connection, String path, byte[] request) throws IOException {
    return call(connection, path, request, CALL_NANOS_MAX);
  }

  public byte[] call(Http2Connection connection, String path, byte[] request, long nanosMax) throws IOException {
    SingleCall call = new SingleCall(true);
    await(connection, call, path, GrpcStream.framed(request), nanosMax);
    return call.response();
  }

  /// Makes the call, and waits for its end.
  public void await(Http2Connection connection, SingleCall call, String path, byte[] framed, long nanosMax)
      throws IOException {
    connection.start(call, path, framed, true);
    if (!run(nanosMax, call::hasEnded)) {
      throw new IOException(path + " was not answered within " + nanosMax / 1_000_000_000 + " s");
    }
    call.requireSuccess(path);
  }

  @Override
  public void close() throws IOException {
    for (Http2Connection connection : connections) {
      connection.close();
    }
    selector.close();
  }
}
