package dev.kvorum.server.http2;

import dev.kvorum.member.request.Allowance;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The open streams of a connection, and the values with which a new one starts.
final class StreamTable {
  final StreamDeadlines deadlines;
  /// For the data that streams have not read yet. The first window is free, so that watch and keep-alive streams
  /// survive a full budget.
  final Allowance receiveBudget;

  private final IntObjectMap<Http2Stream> open = new IntObjectHashMap<>();
  private final Flusher flusher;
  private final int openMax;
  private final int receiveWindowBytesMax;
  private int receiveWindowBytes;
  private int sendWindowBytes = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
  private int lastId;
  private int highestResetId;
  /// Set when no more streams are accepted.
  private @Nullable Runnable whenEmpty;

  StreamTable(EventExecutor loop, Flusher flusher, Http2Options options) {
    this.flusher = flusher;
    this.deadlines = new StreamDeadlines(loop, this::all);
    this.receiveWindowBytes = options.memory().plan().streamWindowBytes();
    this.receiveWindowBytesMax = options.memory().plan().streamWindowBytesMax();
    this.receiveBudget = new Allowance(options.memory(), options.memory()::tryTake, receiveWindowBytes);
    this.openMax = options.streamsMax();
  }

  /// The highest ID that the client has used.
  int lastId() {
    return lastId;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /// How much a client may send on a stream beyond what the stream has read.
  int receiveWindowBytes() {
    return receiveWindowBytes;
  }

  /// Enlarges the receive window of all streams, so that a request of this size takes one round trip.
  void fitReceiveWindow(long requestBytes) {
    if (requestBytes > receiveWindowBytes && receiveWindowBytes < receiveWindowBytesMax) {
      receiveWindowBytes = (int) Math.min(receiveWindowBytesMax, 2 * Math.min(requestBytes, receiveWindowBytesMax));
      flusher.frames.streamWindow(receiveWindowBytes);
    }
  }

  /// The responses that the client has not read, and the requests that it has not sent completely, as far as they
  /// are in memory.
  long waitingBytes() {
    long bytes = 0;
    for (Http2Stream stream : open.values()) {
      bytes += stream.output.heldBytes() + (stream.input.hasEnded() ? 0 : stream.listener().unfinishedBytes());
    }
    return bytes;
  }

  void spill() {
    all().forEach(Http2Stream::spill);
  }

  int sendWindowBytes() {
    return sendWindowBytes;
  }

  /// @return null if the stream is closed
  /// @throws Http2Exception if the client has not opened the stream yet
  @Nullable Http2Stream get(int id) throws Http2Exception {
    if (isIdle(id)) {
      throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "stream %d has not been opened", id);
    }
    return open.get(id);
  }

  boolean isIdle(int id) {
    return id > lastId || id % 2 == 0;
  }

  /// Opens an idle stream.
  ///
  /// @return null if the request was refused
  @Nullable Http2Stream open(int id, HeaderFields headers, boolean endOfStream) throws Http2Exception {
    if (id % 2 == 0) {
      throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "a client cannot open stream %d", id);
    }
    lastId = id;
    if (!headers.isValidRequest() || endOfStream && headers.contentLength() > 0) {
      reset(id, Http2Error.PROTOCOL_ERROR);
      return null;
    }
    if (whenEmpty != null || open.size() >= openMax) {
      reset(id, Http2Error.REFUSED_STREAM);
      return null;
    }
    Http2Stream stream = new Http2Stream(id, this, flusher, headers.contentLength(), endOfStream);
    open.put(id, stream);
    fitReceiveWindow(headers.contentLength());
    return stream;
  }

  /// Sends RST_STREAM.
  void reset(int id, Http2Error error) {
    flusher.frames.reset(id, error);
    highestResetId = Math.max(highestResetId, Math.min(id, lastId));
  }

  /// Whether the server may have reset this closed stream. Its frames are then ignored: the client may have sent
  /// them before it knew.
  boolean mayHaveReset(int id) {
    return id <= highestResetId;
  }

  void remove(Http2Stream stream) {
    open.remove(stream.id);
    if (whenEmpty != null && open.isEmpty()) {
      whenEmpty.run();
    }
  }

  /// Applies the client's `SETTINGS_INITIAL_WINDOW_SIZE`, also to the open streams.
  void setSendWindow(int bytes) throws Http2Exception {
    long change = (long) bytes - sendWindowBytes;
    sendWindowBytes = bytes;
    for (Http2Stream stream : open.values()) {
      if (!stream.output.growWindow(change)) {
        throw Http2Exception.connectionError(Http2Error.FLOW_CONTROL_ERROR, "a stream's window is too large");
      }
    }
  }

  /// Refuses new streams, and runs `action` when the last open stream has closed.
  void refuseNew(Runnable action) {
    whenEmpty = action;
    if (open.isEmpty()) {
      action.run();
    }
  }

  /// The connection is gone.
  void closeAll() {
    whenEmpty = () -> {};
    deadlines.stop();
    all().forEach(Http2Stream::close);
  }

  private List<Http2Stream> all() {
    return List.copyOf(open.values());
  }
}
