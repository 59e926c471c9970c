package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// HTTP/2 with one server, and any number of calls on it (RFC 9113).
///
/// The thread that calls [#run] reads, and another thread writes, so callers never wait for the socket. All state is
/// guarded by the cluster's lock.
final class Connection {
  /// How long a server may take to send its first SETTINGS frame.
  private static final long PREFACE_NANOS = TimeUnit.SECONDS.toNanos(10);
  /// How long the last frames may take to be written, or to be read after a write has failed.
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);
  /// So large that only the windows of the streams limit the server.
  private static final int RECEIVE_WINDOW_BYTES = 1 << 30;

  private final Cluster cluster;
  private final Route route;
  private final Line line;
  private final FrameWriter writer;
  private final KeepAlive keepAlive;
  private final Probes probes;
  private final Map<Integer, Exchange> exchanges = new LinkedHashMap<>();

  private int streamWindow = Frame.INITIAL_WINDOW_BYTES;
  private long streamsMax = Long.MAX_VALUE;
  private long headerBytesMax = Long.MAX_VALUE;
  private long nextStream = 1;
  private int receivedBytes;
  private boolean served;
  private boolean hasTakenCall;
  /// The connection takes no more calls, and ends with its last call.
  private boolean draining;
  private boolean endsOrderly;
  private boolean writeFailed;
  /// The error code and debug data of the server's last GOAWAY frame.
  private String goAway = "";
  private @Nullable IOException closed;

  private @Nullable Future<?> check;
  private long checkNanos;

  Connection(Cluster cluster, Route route, Line line) {
    this.cluster = cluster;
    this.route = route;
    this.line = line;
    this.writer = new FrameWriter(cluster.lock, RECEIVE_WINDOW_BYTES);
    this.keepAlive = cluster.newKeepAlive();
    this.probes = new Probes(cluster, this);
  }

  /// Serves until the connection ends. Returns the reason.
  IOException run() {
    Thread writing = cluster.thread("writes to " + route.endpoint(), this::write);
    writing.start();
    cluster.opened(this);
    IOException why = read();
    try {
      TimeUnit.NANOSECONDS.timedJoin(writing, LINGER_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return why;
  }

  private IOException read() {
    FrameReader frames = new FrameReader(line.in());
    String stage = "error reading server preface: ";
    String hint = line.encrypted() ? "" : " (the server may require TLS)";
    Future<?> limit =
        cluster.after(PREFACE_NANOS, () -> close(new IOException("error reading server preface: i/o timeout")));
    try {
      frames.next();
      limit.cancel(false);
      if (frames.type() != Frame.SETTINGS || frames.has(Frame.ACK)) {
        return close(new IOException("initial http2 frame from server is not a settings frame"), Frame.PROTOCOL_ERROR);
      }
      handle(frames, true);
      stage = "error reading from server: ";
      hint = "";
      while (true) {
        frames.next();
        handle(frames, false);
      }
    } catch (IOException e) {
      int code = e instanceof ConnectionError error ? error.code() : Frame.NO_ERROR;
      return close(new IOException(stage + FailureText.of(e) + hint, e), code);
    } catch (RuntimeException | Error e) { // for example no memory for a response; the callers must not wait for ever
      return close(new IOException("transport: " + e, e), Frame.INTERNAL_ERROR);
    } finally {
      limit.cancel(false);
    }
  }

  private void write() {
    try {
      writer.run(line.out());
      line.close();
    } catch (IOException e) {
      // The reader may still find responses, a GOAWAY frame or a TLS alert that the server sent before it closed.
      cluster.lock.lock();
      try {
        writeFailed = true;
        cluster.after(LINGER_NANOS, () -> close(new IOException("error writing to server: " + FailureText.of(e), e)));
      } finally {
        cluster.lock.unlock();
      }
    } catch (RuntimeException | Error e) {
      close(new IOException("transport: " + e, e));
    }
  }

  private void handle(FrameReader frame, boolean isFirst) throws IOException {
    cluster.lock.lock();
    try {
      if (closed != null) {
        throw closed;
      }
      boolean wasPinged = keepAlive.isPingPending();
      keepAlive.frameReceived(System.nanoTime(), frame.type() == Frame.DATA || frame.type() == Frame.HEADERS);
      ByteBuffer payload = frame.payload();
      switch (frame.type()) {
        case Frame.DATA, Frame.HEADERS -> onResponse(frame, payload);
        case Frame.RST_STREAM -> {
          Exchange exchange = exchangeOf(frame);
          if (exchange != null) {
            exchange.reset(payload.getInt());
          }
        }
        case Frame.SETTINGS -> {
          if (!frame.has(Frame.ACK)) {
            onSettings(payload);
          }
        }
        case Frame.PING -> {
          if (!frame.has(Frame.ACK)) {
            writer.acknowledge(Frame.PING, payload);
          }
        }
        case Frame.GOAWAY -> onGoAway(payload);
        case Frame.WINDOW_UPDATE -> onWindowUpdate(frame, payload.getInt() & Integer.MAX_VALUE);
        case Frame.PUSH_PROMISE, Frame.CONTINUATION ->
            throw new ConnectionError(Frame.PROTOCOL_ERROR, "an unexpected frame");
        default -> {} // PRIORITY and unknown types are ignored (§5.5)
      }
      if (isFirst) {
        route.ready(this);
      } else if (wasPinged) {
        planCheck(System.nanoTime());
        cluster.dispatch();
      }
    } finally {
      cluster.lock.unlock();
    }
  }

  /// Returns null if the call has ended. The server may not know that yet.
  private @Nullable Exchange exchangeOf(FrameReader frame) throws ConnectionError {
    if (frame.stream() % 2 == 0 || frame.stream() >= nextStream) {
      throw new ConnectionError(Frame.PROTOCOL_ERROR, "a frame on stream " + frame.stream() + ", which is not open");
    }
    return exchanges.get(frame.stream());
  }

  private void onResponse(FrameReader frame, ByteBuffer payload) throws ConnectionError {
    Exchange exchange = exchangeOf(frame);
    served = true;
    if (frame.type() == Frame.DATA) {
      probes.received(frame.length());
      receivedBytes += frame.length();
      if (receivedBytes >= RECEIVE_WINDOW_BYTES / 2) {
        grant(0, receivedBytes);
        receivedBytes = 0;
      }
    }
    if (exchange == null) {
      return;
    }
    try {
      if (frame.type() == Frame.HEADERS) {
        exchange.headers(payload, frame.has(Frame.END_STREAM));
      } else {
        exchange.data(payload, frame.length(), frame.has(Frame.END_STREAM));
      }
    } catch (CallException e) {
      exchange.end(e, true);
    } catch (ProtocolException e) {
      throw new ConnectionError(Frame.COMPRESSION_ERROR, FailureText.of(e));
    }
  }

  /// §6.5.2.
  private void onSettings(ByteBuffer settings) throws ConnectionError {
    while (settings.hasRemaining()) {
      int name = settings.getShort();
      long value = Integer.toUnsignedLong(settings.getInt());
      switch (name) {
        case Frame.HEADER_TABLE_SIZE -> writer.tableSizeChanged();
        case Frame.ENABLE_PUSH -> requireSetting(value <= 1, name, value);
        case Frame.MAX_CONCURRENT_STREAMS -> streamsMax = value;
        case Frame.INITIAL_WINDOW_SIZE -> setStreamWindow(value);
        case Frame.MAX_FRAME_SIZE -> requireSetting(value >= Frame.PAYLOAD_BYTES_MAX && value < 1 << 24, name, value);
        case Frame.MAX_HEADER_LIST_SIZE -> headerBytesMax = value;
        default -> {} // unknown settings are ignored
      }
    }
    writer.acknowledge(Frame.SETTINGS, settings);
    cluster.dispatch();
  }

  private static void requireSetting(boolean isValid, int name, long value) throws ConnectionError {
    if (!isValid) {
      throw new ConnectionError(Frame.PROTOCOL_ERROR, "setting " + name + " has the invalid value " + value);
    }
  }

  private void setStreamWindow(long bytes) throws ConnectionError {
    boolean isValid = bytes <= Integer.MAX_VALUE;
    for (Exchange exchange : exchanges.values()) {
      isValid &= widen(exchange, bytes - streamWindow);
    }
    if (!isValid) {
      throw new ConnectionError(Frame.FLOW_CONTROL_ERROR, "a window of more than 2 GiB");
    }
    streamWindow = (int) bytes;
  }

  /// §6.9.
  private void onWindowUpdate(FrameReader frame, int bytes) throws ConnectionError {
    if (frame.stream() == 0) {
      if (bytes == 0) {
        throw new ConnectionError(Frame.PROTOCOL_ERROR, "a window update of 0 bytes");
      }
      writer.widen(bytes);
      return;
    }
    Exchange exchange = exchangeOf(frame);
    if (exchange != null && (bytes == 0 || !widen(exchange, bytes))) {
      exchange.end(new CallException(GrpcCode.INTERNAL, "an invalid window update of " + bytes + " bytes", true), true);
    }
  }

  private boolean widen(Exchange exchange, long bytes) {
    boolean isValid = exchange.outgoing.widen(bytes);
    writer.schedule(exchange);
    exchange.sent();
    return isValid;
  }

  /// The server takes no more calls, and has not processed the streams above a number (§6.8).
  private void onGoAway(ByteBuffer payload) {
    int last = payload.getInt() & Integer.MAX_VALUE;
    int error = payload.getInt();
    String debugData = StandardCharsets.UTF_8.decode(payload).toString();
    goAway = "code: " + Status.nameOf(error) + (debugData.isEmpty() ? "" : ", debug data: \"" + debugData + '"');
    if (error == Frame.ENHANCE_YOUR_CALM && debugData.equals("too_many_pings")) {
      cluster.pingLessOftenThan(keepAlive.timeNanos());
    }
    boolean isRenewal = error == Frame.NO_ERROR && last > 0 && nextStream > 1;
    served |= isRenewal;
    endsOrderly = error == Frame.NO_ERROR;
    drain(new IOException("received goaway: " + goAway));
    for (Exchange exchange : List.copyOf(exchanges.values())) {
      if (exchange.stream() > last) {
        exchange.refused("the stream is rejected because server is draining the connection", isRenewal);
      }
    }
  }

  /// Takes no more calls, and ends with the last call.
  void retire() {
    endsOrderly = true;
    drain(new IOException("the connection is draining"));
  }

  private void drain(IOException why) {
    draining = true;
    route.leaves(this, why);
    if (exchanges.isEmpty()) {
      close(why);
    }
  }

  /// Whether the server has processed a call of the application.
  boolean hasServed() {
    return served && hasTakenCall;
  }

  /// Whether the connection drains without an error.
  boolean endsOrderly() {
    return endsOrderly;
  }

  boolean hasRoom() {
    return !writeFailed && exchanges.size() < streamsMax;
  }

  boolean takesCalls() {
    return closed == null && !draining && hasRoom();
  }

  /// A copy.
  List<Exchange> exchanges() {
    return List.copyOf(exchanges.values());
  }

  Probes probes() {
    return probes;
  }

  KeepAlive keepAlive() {
    return keepAlive;
  }

  Endpoint endpoint() {
    return route.endpoint();
  }

  /// Why the connection takes no call at present.
  String whyUnusable() {
    if (writeFailed) {
      return "error writing to " + endpoint();
    }
    return hasRoom()
        ? "no response from " + endpoint() + " to a ping"
        : endpoint() + " allows only " + streamsMax + " concurrent calls";
  }

  /// Begins a call.
  void take(Exchange exchange) {
    String token = cluster.login().token();
    byte[] headers;
    try {
      headers = CallHeaders.of(exchange, token, endpoint(), line.encrypted(), headerBytesMax);
    } catch (CallException e) {
      exchange.end(e, false);
      return;
    }
    int stream = (int) nextStream;
    nextStream += 2;
    exchanges.put(stream, exchange);
    hasTakenCall |= !exchange.isProbe();
    exchange.begin(this, stream, token);
    writer.headers(stream, headers);
    widen(exchange, streamWindow);
    expectResponse();
    if (nextStream > Integer.MAX_VALUE) {
      retire();
    }
  }

  /// Sends what has been added to a call.
  void flush(Exchange exchange) {
    writer.schedule(exchange);
    expectResponse();
  }

  /// Allows the server to send more on a stream, or with 0 on all of them together.
  void grant(int stream, int bytes) {
    writer.number(Frame.WINDOW_UPDATE, stream, bytes);
  }

  /// Forgets a call that has ended or moves to another stream.
  ///
  /// @param resets whether the server has to be told
  void release(Exchange exchange, boolean resets) {
    exchanges.remove(exchange.stream());
    writer.remove(exchange);
    if (resets) {
      writer.number(Frame.RST_STREAM, exchange.stream(), Frame.CANCEL);
    }
    if (!draining) {
      cluster.dispatch(); // a call may wait for a free stream
    } else if (exchanges.isEmpty()) {
      close(new IOException("no active streams left to process while draining"));
    }
  }

  private void expectResponse() {
    long now = System.nanoTime();
    keepAlive.requestSent(now);
    planCheck(now);
  }

  void ping(long now) {
    writer.ping();
    keepAlive.pingSent(now);
    planCheck(now);
  }

  private long nanosUntilPing(long now) {
    return keepAlive.nanosUntilPing(now, !exchanges.isEmpty(), cluster.hasSeveralEndpoints());
  }

  /// A check that is planned too early stays, so that a busy connection seldom uses the timer.
  private void planCheck(long now) {
    long nanos = Math.min(nanosUntilPing(now), keepAlive.nanosUntilPingExpires(now));
    if (closed != null || nanos == KeepAlive.NEVER || check != null && checkNanos - now <= nanos) {
      return;
    }
    cancelCheck();
    checkNanos = now + nanos;
    check = cluster.after(nanos, this::check);
  }

  private void cancelCheck() {
    if (check != null) {
      check.cancel(false);
      check = null;
    }
  }

  private void check() {
    cluster.lock.lock();
    try {
      cancelCheck();
      long now = System.nanoTime();
      if (keepAlive.isDead(now)) {
        close(new IOException("keepalive ping failed to receive ACK within timeout"));
      } else if (closed == null && nanosUntilPing(now) == 0) {
        ping(now);
      }
      planCheck(now);
      cluster.dispatch(); // calls that waited for the answer to a ping may go to another member
    } finally {
      cluster.lock.unlock();
    }
  }

  /// Cancels the calls, because the client is being closed.
  void cancelAll() {
    for (Exchange exchange : List.copyOf(exchanges.values())) {
      exchange.end(Cluster.closing(exchange.mayBeProcessed()), true);
    }
  }

  /// Ends the connection and its calls, unless it has ended.
  void close(IOException why) {
    close(why, Frame.NO_ERROR);
  }

  /// Returns the first reason for which the connection was closed.
  private IOException close(IOException why, int errorCode) {
    cluster.lock.lock();
    try {
      if (closed != null) {
        return closed;
      }
      closed = why;
      cancelCheck();
      writer.finish(errorCode);
      if (writeFailed) {
        line.close();
      }
      cluster.after(LINGER_NANOS, line::close);
      cluster.ended(this);
      route.leaves(this, why);
      String text = FailureText.connectionError(why);
      if (!goAway.isEmpty()) {
        text = "closing transport due to: " + text + ", received prior goaway: " + goAway;
      }
      for (Exchange exchange : List.copyOf(exchanges.values())) {
        exchange.connectionLost(text);
      }
      return why;
    } finally {
      cluster.lock.unlock();
    }
  }
}
