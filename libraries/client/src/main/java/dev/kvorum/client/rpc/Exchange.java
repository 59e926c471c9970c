package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One attempt at a call, from the moment it waits for a server to its end. Guarded by the cluster's lock.
abstract class Exchange implements Comparable<Exchange> {
  /// What a server may send on a stream before we have read it, unless one message is larger.
  static final int WINDOW_BYTES = 4 << 20;

  static final String RENEWAL = "etcdserverpb.Lease/LeaseKeepAlive";

  final Cluster cluster;
  final String method;
  final CallOptions options;
  final Outgoing outgoing = new Outgoing();
  private final Incoming incoming;
  private final long deadlineNanos;
  /// The lowest goes first. A renewal may need the token of a login.
  private final int priority;
  private final long sequence;

  private @Nullable Connection connection;
  private int stream;
  private long begunNanos;
  private String token = "";
  /// What the server may still send.
  private int window = WINDOW_BYTES;
  private boolean answering;
  private String httpStatus = "200";
  private boolean restarted;
  private boolean over;

  /// @param method its path, such as `etcdserverpb.KV/Range`
  /// @param deadlineNanos on the clock of [System#nanoTime]; heeded when the options have a limit
  Exchange(Cluster cluster, String method, CallOptions options, long deadlineNanos) {
    this.cluster = cluster;
    this.method = method;
    this.options = options;
    this.deadlineNanos = deadlineNanos;
    this.priority = method.equals(Login.METHOD) ? 0 : method.equals(RENEWAL) ? 1 : 2;
    this.sequence = cluster.nextSequence();
    this.incoming = new Incoming(cluster.settings().receiveBytesMax());
  }

  /// A message has come.
  abstract void received(byte[] message);

  /// A frame has been written, or the window has changed.
  abstract void sent();

  /// It has ended. @param why null for OK
  abstract void ended(@Nullable CallException why);

  /// Whether so many messages are unread that the server should pause.
  abstract boolean isFull();

  /// Whether the client makes the call to rate one member. Such a call never moves to another connection.
  boolean isProbe() {
    return false;
  }

  /// Whether it is a call of the application that expects one response.
  boolean isUnary() {
    return false;
  }

  /// Whether a lease depends on the call, so that it goes before the application's other calls.
  final boolean isUrgent() {
    return priority < 2;
  }

  /// The order in which waiting calls get a stream.
  @Override
  public final int compareTo(Exchange other) {
    return priority == other.priority ? Long.compare(sequence, other.sequence) : priority - other.priority;
  }

  /// Ends the call because its deadline has passed.
  final void expire() {
    end(deadlineExceeded(mayBeProcessed()), true);
  }

  /// The cause of the result says what the call is waiting for.
  final CallException deadlineExceeded(boolean reached) {
    IOException cause;
    if (connection == null) {
      cause = cluster.whyWaiting(this);
    } else if (answering) {
      cause = new IOException("no further response from " + connection.endpoint());
    } else if (outgoing.isBacklogged()) {
      cause = new IOException(connection.endpoint() + " has not read the whole request");
    } else {
      cause = new IOException("no response from " + connection.endpoint());
    }
    return new CallException(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded", reached, cause);
  }

  final boolean mayBeProcessed() {
    return answering || outgoing.hasSentMessage();
  }

  /// The server has sent RST_STREAM.
  final void reset(int errorCode) {
    CallException why = Status.ofReset(errorCode);
    if (errorCode == Frame.REFUSED_STREAM) {
      refused(why.text(), false);
    } else if (errorCode == Frame.CANCEL && options.patience() != null && System.nanoTime() - deadlineNanos >= 0) {
      end(deadlineExceeded(true), false); // the server has noticed the deadline before the client's timer
    } else {
      end(why, false);
    }
  }

  final void connectionLost(String text) {
    if (mayBeProcessed()) {
      end(new CallException(GrpcCode.UNAVAILABLE, text, true), false);
    } else {
      refused(text, false);
    }
  }

  /// The server has not processed the call. The call starts again on another stream (gRFC A6, transparent retry).
  ///
  /// @param isRenewal whether the server has processed other calls and only asks for a new connection. For any other
  ///     reason, a call starts again only once.
  final void refused(String text, boolean isRenewal) {
    Connection refusing = connection;
    if (over || refusing == null) {
      return;
    }
    if (answering || isProbe() || restarted && !isRenewal || !outgoing.rewind()) {
      end(new CallException(GrpcCode.UNAVAILABLE, text, answering), false);
      return;
    }
    restarted |= !isRenewal;
    connection = null;
    refusing.release(this, false);
    cluster.begin(this);
  }

  /// Sets out on a connection that has taken it in. @param carried the token that the server will see, if any
  final void begin(Connection on, int as, String carried) {
    connection = on;
    stream = as;
    begunNanos = System.nanoTime();
    token = carried;
  }

  final boolean hasBegun() {
    return connection != null;
  }

  /// When a connection has taken it.
  final long begunNanos() {
    return begunNanos;
  }

  final @Nullable Connection connection() {
    return connection;
  }

  final int stream() {
    return stream;
  }

  final boolean isOver() {
    return over;
  }

  /// Empty when there is none.
  final String token() {
    return token;
  }

  /// What is left of the caller's patience, at least 1; null when that is endless.
  final @Nullable Long nanosLeft() {
    return options.patience() == null ? null : Math.max(1, deadlineNanos - System.nanoTime());
  }

  final void flush() {
    if (connection != null && !over) {
      connection.flush(this);
    }
  }

  /// Takes what a DATA frame brought.
  ///
  /// @param length of the frame, with its padding
  /// @param last whether nothing follows
  final void data(ByteBuffer data, int length, boolean last) throws CallException {
    if (!answering) {
      throw new CallException(GrpcCode.INTERNAL, "the server sent data before its headers", true);
    }
    window -= length;
    if (window < 0) {
      throw new CallException(GrpcCode.RESOURCE_EXHAUSTED, "the server sent more than it was allowed", true);
    }
    for (byte[] message = incoming.next(data); message != null; message = incoming.next(data)) {
      received(message);
    }
    if (last) {
      throw new CallException(GrpcCode.INTERNAL, "server closed the stream without sending trailers", true);
    }
    widen();
  }

  /// Lets the server go on, unless what it sent is still to be read. A message is held whole anyway, so the window
  /// covers all of its rest, and a large message takes no further round trips.
  final void widen() {
    int more = Math.max(WINDOW_BYTES, incoming.missingBytes()) - window;
    if (more >= WINDOW_BYTES / 4 && connection != null && !over && !isFull()) {
      connection.grant(stream, more);
      window += more;
    }
  }

  /// @param last whether nothing follows
  final void headers(ByteBuffer payload, boolean last) throws CallException, ProtocolException {
    byte[] block = new byte[payload.remaining()];
    payload.get(block);
    Map<String, String> headers = HeaderBlock.read(block);
    if (!answering) {
      if (Status.isInterim(headers)) {
        if (last) {
          throw new CallException(GrpcCode.INTERNAL, "protocol error: an informational header ends the stream", true);
        }
        return;
      }
      Status.requireGrpc(headers);
      answering = true;
      httpStatus = headers.getOrDefault(":status", httpStatus);
      outgoing.commit();
    } else if (!last) {
      throw new CallException(GrpcCode.INTERNAL, "a HEADERS frame cannot appear in the middle of a stream", true);
    }
    if (last) {
      headers.put(":status", httpStatus);
      CallException status = Status.of(headers);
      boolean cut = status == null && incoming.isCutShort();
      end(cut ? new CallException(GrpcCode.INTERNAL, "unexpected EOF", true) : status, !outgoing.hasEnded());
    }
  }

  /// Ends it, unless it has ended.
  ///
  /// @param why null for OK
  /// @param resets whether the server has to be told
  final void end(@Nullable CallException why, boolean resets) {
    if (over) {
      return;
    }
    over = true;
    cluster.forget(this);
    if (connection != null) {
      if (why != null && !isProbe() && cluster.ratesMembers()) {
        connection.probes().callFailed(this, why);
      }
      connection.release(this, resets);
    }
    ended(why);
  }
}
