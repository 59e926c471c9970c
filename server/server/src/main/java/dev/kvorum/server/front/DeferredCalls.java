package dev.kvorum.server.front;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.http2.HeaderFields;
import dev.kvorum.server.http2.Http2Stream;
import dev.kvorum.server.http2.StreamListener;
import dev.kvorum.server.net.Sender;
import io.netty.buffer.ByteBuf;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a burst of small KV calls on one connection wait before they start, at a third of a call's memory. The
/// connection is still read, so renewals, watches and cancellations pass. Owned by the connection's loop.
///
/// No call of such a burst can end soon: Go's client sends all headers first, then all requests, and only then opens
/// its window for the responses.
final class DeferredCalls {
  /// The calls of a connection with fewer streams start at once.
  static final int STREAMS_MIN = 256;

  /// What a waiting stream takes besides its headers.
  static final int STREAM_BYTES = 384;

  /// One small call may run for so many bytes of the budget.
  static final int BUDGET_BYTES_PER_CALL = 16 * 1024;

  private final MemoryBudget memory;
  private final SequencedSet<Deferred> waiting = new LinkedHashSet<>();
  private int running;

  DeferredCalls(MemoryBudget memory) {
    this.memory = memory;
  }

  /// Deferred calls do not count for the share of their client, so they leave half of the budget.
  boolean takes(Http2Stream stream, HeaderFields headers) {
    return stream.openStreams() > STREAMS_MIN
        && Sender.mayHoldBack(headers.path().substring(1))
        && memory.usedBytes() + headers.sizeBytes() < memory.limitBytes() / 2;
  }

  StreamListener add(Http2Stream stream, HeaderFields headers, Supplier<StreamListener> start) {
    Deferred call = new Deferred(stream, STREAM_BYTES + headers.sizeBytes(), start);
    memory.force(call.bytes);
    return call;
  }

  private void resumeWaiting() {
    while (!waiting.isEmpty() && running <= memory.limitBytes() / BUDGET_BYTES_PER_CALL) {
      Deferred next = waiting.removeFirst();
      next.hasTurn = true;
      running++;
      next.stream.resumeReading();
    }
  }

  private final class Deferred implements StreamListener {
    final Http2Stream stream;
    final long bytes;
    private final Supplier<StreamListener> start;
    private @Nullable StreamListener started;
    boolean hasTurn;

    Deferred(Http2Stream stream, long bytes, Supplier<StreamListener> start) {
      this.stream = stream;
      this.bytes = bytes;
      this.start = start;
    }

    private StreamListener call() {
      if (started == null) {
        waiting.remove(this);
        memory.give(bytes);
        started = start.get();
      }
      return started;
    }

    /// A small request stays unread in its stream until its turn. For a larger one, the [Sender] decides.
    @Override
    public void onData(ByteBuf data) {
      boolean isSmall =
          data.readableBytes() >= MessageReader.PREFIX_BYTES
              && data.getUnsignedInt(data.readerIndex() + 1) <= Sender.FREE_BYTES_MAX;
      if (started == null && !hasTurn && isSmall) {
        waiting.add(this);
        resumeWaiting();
      }
      if (started != null || hasTurn || !isSmall) {
        call().onData(data);
      }
    }

    @Override
    public void onEndOfData() {
      call().onEndOfData();
    }

    @Override
    public long unfinishedBytes() {
      return started == null ? bytes : started.unfinishedBytes();
    }

    @Override
    public void onWritable() {
      call().onWritable();
    }

    @Override
    public void onDeadline() {
      call().onDeadline();
    }

    @Override
    public void onClosed() {
      if (started == null) {
        waiting.remove(this);
        memory.give(bytes);
      } else {
        started.onClosed();
      }
      if (hasTurn) {
        running--;
        resumeWaiting();
      }
    }
  }
}
