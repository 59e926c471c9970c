package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.state.keys.KeyScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A range whose response is too large for memory. It is measured, and then encoded in chunks of one response, at the
/// pace of the client.
///
/// All chunks are read at one revision, but each from the newest view, so a slow client does not prevent the reuse of
/// db pages. If the revision is compacted meanwhile, the read keeps the last view that has it.
final class LargeRange implements FairSlots.Job {
  /// The size of one chunk, and of the transport's buffers.
  static final int PIECE_BYTES = 1 << 20;

  /// The maximum message size of Go's gRPC, less the framing.
  private static final int MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 16;

  private static final int MEASURE_KEYS = 16_384;

  private final Request.Range request;
  private final Supplier<KvView> views;
  private final Headers headers;
  private final Reply<Encoded> reply;
  private final PacedAnswer pace;

  private @Nullable KvView held;
  private @Nullable KeyScan scan;
  private @Nullable StreamReply<Encoded> stream;
  private byte[] header = new byte[0];
  private boolean begun;
  private Runnable freeSlot = () -> {};

  LargeRange(
      Request.Range request,
      Supplier<KvView> views,
      Headers headers,
      FairWorkers workers,
      Caller caller,
      Reply<Encoded> reply) {
    this.request = request;
    this.views = views;
    this.headers = headers;
    this.reply = reply;
    this.pace = new PacedAnswer(workers.forSteps(caller), this::step, this::isDue, this::fail);
  }

  @Override
  public void begin(Runnable end) {
    freeSlot = end;
    pace.proceed();
  }

  private void step() {
    try {
      if (stream == null) {
        measure();
      } else if (stream.isCancelled()) {
        end();
      } else if (stream.isReady()) {
        deliver(stream);
      }
    } catch (EtcdException refusal) {
      fail(refusal);
    } catch (IOException e) {
      fail(DiskFailure.refusal(e));
    }
  }

  private boolean isDue() {
    StreamReply<Encoded> out = stream;
    return out == null || out.isReady() || out.isCancelled();
  }

  /// The newest view if it still has the revision, and otherwise the last view that had it.
  private KvView view(KeyScan of) {
    KvView newest = views.get();
    KvView before = held;
    if (before != null && !of.isKnownTo(newest)) {
      newest.close();
      return before;
    }
    if (before != null) {
      before.close();
    }
    held = newest;
    return newest;
  }

  private void measure() throws IOException {
    if (scan == null) {
      held = views.get();
      scan = new KeyScan(held, request.keys(), request.options());
      ProtoWriter out = new ProtoWriter(64);
      headers.write(out, RangeResponse.HEADER_FIELD_NUMBER, held.currentRevision());
      header = out.toByteArray();
    }
    if (scan.measure(view(scan), MEASURE_KEYS)) {
      return;
    }
    long size = header.length + scan.bytes() + tail(scan).length;
    if (size > MESSAGE_BYTES_MAX) {
      throw EtcdException.of(
          GrpcCode.RESOURCE_EXHAUSTED,
          "grpc: trying to send message larger than max (" + size + " vs. " + Integer.MAX_VALUE + ")");
    }
    StreamReply<Encoded> begins = reply.inPieces((int) size);
    stream = begins;
    begins.onReady(pace::proceed);
  }

  private static byte[] tail(KeyScan scan) {
    ProtoWriter out = new ProtoWriter(16);
    out.flag(RangeResponse.MORE_FIELD_NUMBER, scan.more());
    out.number(RangeResponse.COUNT_FIELD_NUMBER, scan.count());
    return out.toByteArray();
  }

  private void deliver(StreamReply<Encoded> out) throws IOException {
    KeyScan records = java.util.Objects.requireNonNull(scan);
    byte[][] kvs = records.next(view(records), PIECE_BYTES);
    ProtoWriter piece = new ProtoWriter(RangeResponses.capacity(kvs) + header.length);
    if (!begun) {
      begun = true;
      piece.append(header, 0, header.length);
    }
    for (byte[] kv : kvs) {
      piece.splice(RangeResponse.KVS_FIELD_NUMBER, kv);
    }
    if (kvs.length > 0) {
      out.next(piece.finish());
      return;
    }
    byte[] tail = tail(records);
    piece.append(tail, 0, tail.length);
    out.next(piece.finish());
    out.complete();
    end();
  }

  private void fail(EtcdException why) {
    StreamReply<Encoded> out = stream;
    if (out == null) {
      reply.refuse(why);
    } else {
      out.refuse(why);
    }
    end();
  }

  private void end() {
    pace.end();
    KvView last = held;
    held = null;
    if (last != null) {
      last.close();
    }
    freeSlot.run();
  }
}
