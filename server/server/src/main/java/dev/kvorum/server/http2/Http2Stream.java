package dev.kvorum.server.http2;

import dev.kvorum.api.Encoded;
import io.netty.handler.codec.http2.Http2Error;

/// One request and its response. Output after the end of the response, or on a closed stream, is ignored.
public final class Http2Stream {
  final int id;
  final StreamInput input;
  final StreamOutput output;
  /// The time at which the stream is reset, if [#hasDeadline]. Both belong to [StreamDeadlines].
  long deadlineNanos;
  boolean hasDeadline;

  private final StreamTable table;
  private final Flusher flusher;
  private StreamListener listener = StreamListener.NONE;
  private boolean closed;
  private boolean wasOpenAtLastSpill;
  private boolean resetByClient;
  private boolean eventsDeferred;
  private boolean writableEventDue;

  Http2Stream(int id, StreamTable table, Flusher flusher, long contentLength, boolean requestEnded) {
    this.id = id;
    this.table = table;
    this.flusher = flusher;
    this.input = new StreamInput(this, table, flusher.frames, contentLength, requestEnded);
    this.output = new StreamOutput(this, flusher, table.sendWindowBytes());
  }

  public void sendHeaders(HeaderBlock headers) {
    output.sendHeaders(headers);
  }

  public void sendData(Encoded data) {
    output.sendData(StreamOutput.NO_PREFIX, data);
  }

  /// Sends `prefix` and then `data`, in one frame if they fit. Neither may be changed afterwards.
  public void sendData(byte[] prefix, Encoded data) {
    output.sendData(prefix, data);
  }

  /// Ends the response. The stream stays open until the request has ended, too.
  public void endData() {
    output.end(null);
  }

  /// Ends the response with a header block, which may be its only one. The rest of the request is declined.
  public void sendTrailers(HeaderBlock trailers) {
    output.end(trailers);
  }

  /// Whether little data waits to be sent. If not, [StreamListener#onWritable] follows. Any thread may ask.
  public boolean isWritable() {
    return output.isWritable();
  }

  /// Whether the whole response has been passed to the connection.
  public boolean isResponseComplete() {
    return output.isComplete();
  }

  public boolean isClosed() {
    return closed;
  }

  public boolean wasResetByClient() {
    return resetByClient;
  }

  /// The client has announced a request of this size, which the listener is reading.
  public void expect(long requestBytes) {
    table.fitReceiveWindow(requestBytes);
  }

  /// Has the data that the listener left unread offered again, soon.
  public void resumeReading() {
    if (input.hasUnreadData()) {
      deferEvents();
    }
  }

  /// Closes the stream at once, and discards unsent data.
  public void reset(Http2Error error) {
    if (!closed) {
      table.reset(id, error);
      close();
    }
  }

  /// Resets the stream with `CANCEL` if it is still open after this time.
  public void cancelAfter(long nanos) {
    table.deadlines.set(this, nanos);
  }

  // ---- For the connection ----

  void open(StreamHandler handler, HeaderFields headers) {
    listener = handler.open(this, headers);
    if (input.hasEnded() && !closed) {
      inputEnded();
    }
  }

  StreamListener listener() {
    return listener;
  }

  /// See [dev.kvorum.server.net.MemoryHolder#spill].
  void spill() {
    if (closed || !listener.holdsBudget()) {
      return;
    }
    if (wasOpenAtLastSpill && !input.hasEnded()) {
      listener.spillRequest();
    }
    wasOpenAtLastSpill = true;
    output.spill();
  }

  /// The request has ended, and the listener has read all of it.
  void inputEnded() {
    listener.onEndOfData();
    if (output.isComplete()) {
      close();
    }
  }

  void outputEnded(boolean declineInput) {
    if (input.hasEnded()) {
      close();
    } else if (declineInput) {
      reset(Http2Error.NO_ERROR);
    }
  }

  /// From now on, the stream is writable only while no data waits.
  public void keepQueueShort() {
    output.keepQueueShort();
  }

  void becameWritable() {
    writableEventDue = true;
    deferEvents();
  }

  void resetByClient() {
    resetByClient = true;
    close();
  }

  void close() {
    if (!closed) {
      closed = true;
      input.close();
      output.close();
      deferEvents();
      table.remove(this);
    }
  }

  void deferEvents() {
    if (!eventsDeferred) {
      eventsDeferred = true;
      flusher.defer(this);
    }
  }

  void reportEvents() {
    if (closed) {
      listener.onClosed(); // eventsDeferred stays set, so this is the last event
      return;
    }
    eventsDeferred = false;
    input.offerUnreadData();
    if (writableEventDue) {
      writableEventDue = false;
      if (isWritable()) {
        listener.onWritable();
      }
    }
  }
}
