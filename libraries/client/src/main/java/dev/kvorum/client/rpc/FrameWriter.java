package dev.kvorum.client.rpc;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// Writes the frames of one connection. Only the thread in [#run] waits for the socket. Guarded by the cluster's lock.
///
/// DATA frames are made just before they are written, one for each stream in turn, and those of urgent calls first. So
/// a large request does not delay the other calls, and a request that was never written is known to be unprocessed.
final class FrameWriter {
  private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /// No more DATA frames are added to a write of this size.
  private static final int BATCH_BYTES = 64 << 10;
  /// A larger buffer is not used again.
  private static final int BUFFER_BYTES_MAX = 1 << 20;
  /// Bounds the memory for a server that sends PING or SETTINGS frames and does not read.
  private static final int QUEUED_ACKS_MAX = 10_000;

  private final Lock lock;
  private final Condition work;
  private final Set<Exchange> urgent = new LinkedHashSet<>();
  private final Set<Exchange> ordinary = new LinkedHashSet<>();

  private ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
  private int queuedAcks;
  private long window = Frame.INITIAL_WINDOW_BYTES;
  private boolean tableSizeChanged;
  private boolean finished;

  /// Queues the client's preface.
  ///
  /// @param receiveWindowBytes of the connection
  FrameWriter(Lock lock, int receiveWindowBytes) {
    this.lock = lock;
    this.work = lock.newCondition();
    out.writeBytes(PREFACE);
    int[][] settings = {
      {Frame.HEADER_TABLE_SIZE, 0}, {Frame.ENABLE_PUSH, 0}, {Frame.INITIAL_WINDOW_SIZE, Exchange.WINDOW_BYTES}
    };
    Frame.head(out, Frame.SETTINGS, 0, 0, settings.length * Frame.SETTING_BYTES);
    for (int[] setting : settings) {
      out.write(0);
      out.write(setting[0]);
      Frame.number(out, setting[1]);
    }
    Frame.withNumber(out, Frame.WINDOW_UPDATE, 0, receiveWindowBytes - Frame.INITIAL_WINDOW_BYTES);
  }

  /// The next header block has to confirm the size of the dynamic table (RFC 7541 §4.2).
  void tableSizeChanged() {
    tableSizeChanged = true;
  }

  void headers(int stream, byte[] fields) {
    byte[] block = tableSizeChanged ? HeaderBlock.withEmptyTable(fields) : fields;
    tableSizeChanged = false;
    for (int at = 0; at < block.length; at += Frame.PAYLOAD_BYTES_MAX) {
      int bytes = Math.min(block.length - at, Frame.PAYLOAD_BYTES_MAX);
      int flags = at + bytes == block.length ? Frame.END_HEADERS : 0;
      Frame.head(out, at == 0 ? Frame.HEADERS : Frame.CONTINUATION, flags, stream, bytes);
      out.write(block, at, bytes);
    }
    work.signal();
  }

  /// Queues a WINDOW_UPDATE or RST_STREAM frame.
  void number(int type, int stream, int value) {
    if (!finished) {
      Frame.withNumber(out, type, stream, value);
      work.signal();
    }
  }

  void ping() {
    Frame.head(out, Frame.PING, 0, 0, Long.BYTES);
    out.writeBytes(new byte[Long.BYTES]);
    work.signal();
  }

  /// Acknowledges a PING or SETTINGS frame, with the remaining bytes of `payload`.
  void acknowledge(int type, ByteBuffer payload) throws ConnectionError {
    if (++queuedAcks > QUEUED_ACKS_MAX) {
      throw new ConnectionError(Frame.ENHANCE_YOUR_CALM, "the server does not read the answers to its frames");
    }
    Frame.head(out, type, Frame.ACK, 0, payload.remaining());
    out.write(payload.array(), payload.position(), payload.remaining());
    work.signal();
  }

  /// Enlarges the connection's window.
  void widen(int bytes) throws ConnectionError {
    window += bytes;
    if (window > Integer.MAX_VALUE) {
      throw new ConnectionError(Frame.FLOW_CONTROL_ERROR, "a window of more than 2 GiB");
    }
    work.signal();
  }

  /// Gives a call its turns for as long as it has DATA frames.
  void schedule(Exchange exchange) {
    if (exchange.outgoing.hasFrame()) {
      queueOf(exchange).add(exchange);
      work.signal();
    }
  }

  void remove(Exchange exchange) {
    queueOf(exchange).remove(exchange);
  }

  private Set<Exchange> queueOf(Exchange exchange) {
    return exchange.isUrgent() ? urgent : ordinary;
  }

  /// Queues GOAWAY as the last frame.
  void finish(int errorCode) {
    finished = true;
    Frame.head(out, Frame.GOAWAY, 0, 0, 2 * Integer.BYTES);
    Frame.number(out, 0); // the client accepts no streams
    Frame.number(out, errorCode);
    work.signal();
  }

  /// Returns when the last frame is written.
  void run(OutputStream socket) throws IOException {
    ByteArrayOutputStream batch = new ByteArrayOutputStream(1024);
    boolean last = false;
    while (!last) {
      lock.lock();
      try {
        for (addData(); out.size() == 0; addData()) {
          work.awaitUninterruptibly();
        }
        ByteArrayOutputStream empty = batch;
        batch = out;
        out = empty;
        queuedAcks = 0;
        last = finished;
      } finally {
        lock.unlock();
      }
      batch.writeTo(socket);
      if (batch.size() > BUFFER_BYTES_MAX) {
        batch = new ByteArrayOutputStream(1024);
      } else {
        batch.reset();
      }
    }
  }

  private void addData() {
    int limit = out.size() + BATCH_BYTES;
    while (window > 0 && out.size() < limit && !(urgent.isEmpty() && ordinary.isEmpty())) {
      Exchange exchange = (urgent.isEmpty() ? ordinary : urgent).iterator().next();
      remove(exchange);
      if (exchange.outgoing.hasFrame()) { // SETTINGS may have reduced the window
        window -= exchange.outgoing.writeFrame(out, exchange.stream(), window);
        exchange.sent();
        schedule(exchange);
      }
    }
  }
}
