package dev.kvorum.server.http2;

import dev.kvorum.api.Encoded;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import org.jspecify.annotations.Nullable;

/// The sending half of a stream. Output goes straight into the connection's batch if the batch and both send windows
/// have room. Otherwise it waits here for the stream's turns in the [SendScheduler].
final class StreamOutput {
  static final byte[] NO_PREFIX = {};

  /// A stream with this much waiting data is not writable.
  private static final int QUEUE_BYTES_MAX = 64 * 1024;

  private final Http2Stream stream;
  private final Flusher flusher;
  private final FrameWriter frames;
  private final SendScheduler scheduler;
  private long windowBytes;
  private long sentBytes;
  /// Where the output ended at the last [#spill].
  private long endAtLastSpill;
  private @Nullable HeaderBlock waitingHeaders;
  /// Null while no data waits.
  private @Nullable SendQueue queue;
  private @Nullable HeaderBlock trailers;
  /// Whether the stream accepts no more output.
  private boolean ending;
  private boolean complete;
  private volatile boolean full;
  private int queueBytesMax = QUEUE_BYTES_MAX;

  StreamOutput(Http2Stream stream, Flusher flusher, int windowBytes) {
    this.stream = stream;
    this.flusher = flusher;
    this.frames = flusher.frames;
    this.scheduler = flusher.scheduler;
    this.windowBytes = windowBytes;
  }

  void keepQueueShort() {
    queueBytesMax = 1;
  }

  boolean isWritable() {
    return !full;
  }

  /// Whether the frame that ends the stream has been written.
  boolean isComplete() {
    return complete;
  }

  /// Without what has been spilled.
  long heldBytes() {
    return queue == null ? 0 : queue.heldBytes();
  }

  void sendHeaders(HeaderBlock headers) {
    if (ending) {
      return;
    }
    writeWaitingHeaders(); // of an interim response
    if (frames.hasRoom()) {
      frames.headers(stream.id, headers, false);
    } else {
      waitingHeaders = headers;
      awaitTurn();
    }
  }

  void sendData(byte[] prefix, Encoded data) {
    long size = (long) prefix.length + data.size();
    if (ending || size == 0) {
      return;
    }
    if (queue == null && waitingHeaders == null && size <= nextFrameBytesMax() && frames.hasRoom()) {
      frames.data(stream.id, prefix, data);
      consumeWindows((int) size);
      if (queueBytesMax == 1 && !frames.hasRoom()) { // the next chunk would be copied, and be written alone
        full = true;
        scheduler.add(this);
      }
      return;
    }
    if (queue == null) {
      queue = new SendQueue();
    }
    queue.add(Encoded.wrap(prefix));
    boolean copies = queueBytesMax == 1 && data.size() <= FrameWriter.PAYLOAD_BYTES_MAX; // it may be part of more
    queue.add(copies ? Encoded.wrap(data.toByteArray()) : data);
    full = queue.sizeBytes() >= queueBytesMax;
    awaitTurn();
  }

  /// Ends the stream after the waiting data.
  ///
  /// @param last null to end it with an empty DATA frame
  void end(@Nullable HeaderBlock last) {
    if (!ending) {
      ending = true;
      trailers = last;
      if (queue == null) {
        writeEnd();
      }
    }
  }

  /// @param bytes negative if the client has reduced its initial window
  /// @return false if the window has grown beyond the protocol's maximum
  boolean growWindow(long bytes) {
    windowBytes += bytes;
    if (queue != null) {
      awaitTurn();
    }
    return windowBytes <= Http2CodecUtil.MAX_INITIAL_WINDOW_SIZE;
  }

  /// Writes one frame of the waiting data.
  void takeTurn() {
    writeWaitingHeaders();
    SendQueue data = queue;
    if (data == null && full && !ending) {
      full = false;
      stream.becameWritable();
    }
    if (data == null || windowBytes <= 0) {
      return;
    }
    if (!data.first().isSpilled()) {
      int count = data.bytesInMemory(nextFrameBytesMax());
      frames.data(stream.id, data, count);
      consumeWindows(count);
      afterSending(data);
    } else if (scheduler.tryBeginRead(this)) {
      long wanted = Math.min(data.first().unsentBytes(), Math.min(windowBytes, scheduler.windowBytes()));
      int count = (int) Math.min(wanted, 2L * frames.dataBytesMax());
      scheduler.consumeWindow(count); // or the other streams could use it up during each read
      data.first().read(count, bytes -> sendRead(data, count, bytes));
    }
  }

  /// Writes spilled data without waiting for another turn, so that it is not held here.
  private void sendRead(SendQueue data, int reservedBytes, byte @Nullable [] bytes) {
    scheduler.consumeWindow(-reservedBytes);
    scheduler.endRead();
    flusher.request();
    if (queue != data) {
      return;
    } else if (bytes == null) {
      stream.reset(Http2Error.INTERNAL_ERROR);
      return;
    }
    for (int at = 0, count; at < bytes.length && nextFrameBytesMax() > 0; at += count) {
      count = (int) Math.min(bytes.length - at, nextFrameBytesMax());
      frames.data(stream.id, NO_PREFIX, Encoded.wrap(bytes, at, count));
      data.markSent(count);
      consumeWindows(count);
    }
    afterSending(data);
  }

  private void afterSending(SendQueue data) {
    if (full && data.sizeBytes() < queueBytesMax) {
      full = false;
      stream.becameWritable();
    }
    if (data.sizeBytes() > 0) {
      awaitTurn();
    } else {
      queue = null;
      if (ending) {
        writeEnd();
      }
    }
  }

  /// Moves the waiting data to the temporary file, if some of it has waited since the last call.
  void spill() {
    SendQueue data = queue;
    if (data != null && sentBytes < endAtLastSpill) {
      data.spill(flusher.channel, () -> spilled(data));
    }
    endAtLastSpill = sentBytes + (data == null ? 0 : data.sizeBytes());
  }

  private void spilled(SendQueue data) {
    if (queue == data) {
      stream.listener().onOutputSpilled();
    }
  }

  /// Discards what waits.
  void close() {
    ending = true;
    full = true;
    if (queue != null) {
      queue.close();
    }
    queue = null;
    waitingHeaders = null;
    scheduler.remove(this);
  }

  private long nextFrameBytesMax() {
    return Math.min(frames.dataBytesMax(), Math.min(windowBytes, scheduler.windowBytes()));
  }

  private void consumeWindows(int bytes) {
    windowBytes -= bytes;
    sentBytes += bytes;
    scheduler.consumeWindow(bytes);
  }

  private void awaitTurn() {
    if (windowBytes > 0 || waitingHeaders != null) {
      scheduler.add(this);
      flusher.request();
    }
  }

  private void writeWaitingHeaders() {
    if (waitingHeaders != null) {
      frames.headers(stream.id, waitingHeaders, false);
      waitingHeaders = null;
    }
  }

  /// Does not wait for room: a rejected request must not stay in memory while its client does not read.
  private void writeEnd() {
    writeWaitingHeaders();
    if (trailers == null) {
      frames.endOfData(stream.id);
    } else {
      frames.headers(stream.id, trailers, true);
    }
    complete = true;
    stream.outputEnded(trailers != null);
  }
}
