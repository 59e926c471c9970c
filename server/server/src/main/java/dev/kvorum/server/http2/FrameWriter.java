package dev.kvorum.server.http2;

import dev.kvorum.api.Encoded;
import dev.kvorum.server.net.ConnectionMemory;
import dev.kvorum.server.net.Connections;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/// Encodes the outgoing frames of a connection into one array, the *batch*, which reaches the channel in one write.
///
/// Streams add data only while [#hasRoom] is true. Other frames are always accepted. If a client provokes too many of
/// them and does not read, its connection is closed.
final class FrameWriter {
  /// The frame size that every client must accept.
  static final int PAYLOAD_BYTES_MAX = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

  static final int BATCH_BYTES = 64 * 1024;
  static final int BACKLOG_BYTES_MAX = 512 * 1024;

  /// The size of a batch while memory is short. A client that stops reading holds its last batch.
  private static final int SMALL_BATCH_BYTES = 4 * 1024;

  /// A larger array is not kept between batches.
  private static final int IDLE_CAPACITY_MAX = 1024;

  private static final int END_STREAM = 0x1;
  private static final int ACK = 0x1;
  private static final int END_HEADERS = 0x4;
  private static final byte TABLE_SIZE_ZERO = 0x20;
  private static final byte[] EMPTY = {};

  private final Channel channel;
  private final Runnable onBatchStarted;
  private final BooleanSupplier isMemoryShort;
  private byte[] batch = EMPTY;
  private int length;

  /// A new array starts with the size of the last batch, so that a busy connection does not grow it step by step.
  private int lastBatchBytes;

  private boolean tableSizeUpdateDue;
  private long responseFrames;

  FrameWriter(Channel channel, Runnable onBatchStarted) {
    this.channel = channel;
    this.onBatchStarted = onBatchStarted;
    this.isMemoryShort = ConnectionMemory.shortage(channel);
  }

  // ---- Frames ----

  void headers(int streamId, HeaderBlock headers, boolean endStream) {
    byte[] block = tableSizeUpdateDue ? withTableSizeUpdate(headers.bytes) : headers.bytes;
    byte type = Http2FrameTypes.HEADERS;
    int flags = endStream ? END_STREAM : 0;
    int offset = 0;
    do {
      int count = Math.min(block.length - offset, PAYLOAD_BYTES_MAX);
      startFrame(type, offset + count == block.length ? flags | END_HEADERS : flags, streamId, count);
      put(block, offset, count);
      offset += count;
      type = Http2FrameTypes.CONTINUATION;
      flags = 0;
    } while (offset < block.length);
  }

  /// The client has reduced its HPACK table. The next header block must confirm that (RFC 7541 §4.2).
  void confirmSmallerHeaderTable() {
    tableSizeUpdateDue = true;
  }

  private byte[] withTableSizeUpdate(byte[] block) {
    tableSizeUpdateDue = false;
    byte[] updated = new byte[1 + block.length];
    updated[0] = TABLE_SIZE_ZERO;
    System.arraycopy(block, 0, updated, 1, block.length);
    return updated;
  }

  void data(int streamId, byte[] prefix, Encoded data) {
    startFrame(Http2FrameTypes.DATA, 0, streamId, prefix.length + data.size());
    put(prefix, 0, prefix.length);
    data.copyTo(batch, length);
    length += data.size();
  }

  void data(int streamId, SendQueue queue, int count) {
    startFrame(Http2FrameTypes.DATA, 0, streamId, count);
    queue.moveTo(batch, length, count);
    length += count;
  }

  void endOfData(int streamId) {
    startFrame(Http2FrameTypes.DATA, END_STREAM, streamId, 0);
  }

  void reset(int streamId, Http2Error error) {
    startFrame(Http2FrameTypes.RST_STREAM, 0, streamId, Integer.BYTES);
    putInt((int) error.code());
  }

  void windowUpdate(int streamId, int increment) {
    startFrame(Http2FrameTypes.WINDOW_UPDATE, 0, streamId, Integer.BYTES);
    putInt(increment);
  }

  void settings(int streamsMax, int streamWindowBytes) {
    startFrame(Http2FrameTypes.SETTINGS, 0, 0, 3 * Http2CodecUtil.SETTING_ENTRY_LENGTH);
    putSetting(Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS, streamsMax);
    putSetting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, streamWindowBytes);
    putSetting(Http2CodecUtil.SETTINGS_MAX_HEADER_LIST_SIZE, Http2Options.HEADER_BYTES_MAX);
  }

  void streamWindow(int bytes) {
    startFrame(Http2FrameTypes.SETTINGS, 0, 0, Http2CodecUtil.SETTING_ENTRY_LENGTH);
    putSetting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, bytes);
  }

  void settingsAck() {
    startFrame(Http2FrameTypes.SETTINGS, ACK, 0, 0);
  }

  void ping(long payload, boolean ack) {
    startFrame(Http2FrameTypes.PING, ack ? ACK : 0, 0, Long.BYTES);
    putInt((int) (payload >>> Integer.SIZE));
    putInt((int) payload);
  }

  void goAway(int lastStreamId, Http2Error error, String reason) {
    byte[] debugData = reason.getBytes(StandardCharsets.UTF_8);
    int count = Math.min(debugData.length, PAYLOAD_BYTES_MAX - 2 * Integer.BYTES);
    startFrame(Http2FrameTypes.GO_AWAY, 0, 0, 2 * Integer.BYTES + count);
    putInt(lastStreamId);
    putInt((int) error.code());
    put(debugData, 0, count);
  }

  /// The number of HEADERS and DATA frames so far.
  long responseFrames() {
    return responseFrames;
  }

  // ---- The batch ----

  boolean hasRoom() {
    return length < batchBytesMax() && channel.isWritable();
  }

  private int batchBytesMax() {
    return isMemoryShort.getAsBoolean() ? SMALL_BATCH_BYTES : BATCH_BYTES;
  }

  /// The most data that the next frame should have.
  int dataBytesMax() {
    return isMemoryShort.getAsBoolean() ? SMALL_BATCH_BYTES : PAYLOAD_BYTES_MAX;
  }

  /// The array of a batch that has not been written.
  long bufferedBytes() {
    return length == 0 ? 0 : batch.length;
  }

  boolean canFlush() {
    return length > 0 && channel.isWritable();
  }

  /// Writes the batch, unless the channel still holds too much of the earlier ones.
  void flush() {
    if (canFlush()) {
      channel.writeAndFlush(takeBatch(), channel.voidPromise());
    }
  }

  /// Writes the batch in any case, before the connection is closed.
  ChannelFuture flushLast() {
    return channel.writeAndFlush(takeBatch());
  }

  void releaseLargeArray() {
    if (length == 0 && batch.length > IDLE_CAPACITY_MAX) {
      batch = EMPTY;
    }
  }

  private ByteBuf takeBatch() {
    ByteBuf buffer = channel.alloc().ioBuffer(length).writeBytes(batch, 0, length);
    lastBatchBytes = length;
    length = 0;
    return buffer;
  }

  private void startFrame(byte type, int flags, int streamId, int payloadBytes) {
    if (type == Http2FrameTypes.DATA || type == Http2FrameTypes.HEADERS) {
      responseFrames++;
    }
    if (length >= BATCH_BYTES) {
      limitBacklog();
    }
    if (length == 0) {
      onBatchStarted.run();
    }
    int end = length + Http2CodecUtil.FRAME_HEADER_LENGTH + payloadBytes;
    if (end > batch.length) {
      int expected = Math.min(lastBatchBytes, batchBytesMax());
      batch = Arrays.copyOf(batch, Math.max(expected, end + Math.min(end, BATCH_BYTES / 2)));
    }
    putInt(payloadBytes << Byte.SIZE | type);
    batch[length++] = (byte) flags;
    putInt(streamId);
  }

  private void limitBacklog() {
    flush();
    if (length > BACKLOG_BYTES_MAX) {
      length = 0;
      Connections.cut(channel);
    }
  }

  private void putSetting(char id, int value) {
    batch[length++] = (byte) (id >>> Byte.SIZE);
    batch[length++] = (byte) id;
    putInt(value);
  }

  private void putInt(int value) {
    batch[length] = (byte) (value >>> 24);
    batch[length + 1] = (byte) (value >>> 16);
    batch[length + 2] = (byte) (value >>> 8);
    batch[length + 3] = (byte) value;
    length += Integer.BYTES;
  }

  private void put(byte[] bytes, int offset, int count) {
    System.arraycopy(bytes, offset, batch, length, count);
    length += count;
  }
}
