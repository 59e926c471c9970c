package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.RangeStreamResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import dev.kvorum.state.keys.RangeResult;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One RangeStream: a range in chunks, at the revision of the first, as fast as the peer reads.
///
/// The first chunk holds 10 keys; the next twice as many as the last if that was small, half as many if it was large.
/// Header, count and more come with the last chunk only. No view is held between chunks: a compaction meanwhile ends
/// the stream, as in etcd.
final class RangeStreamer {
  private static final long FIRST_CHUNK_KEYS = 10;

  private final Request.Range request;
  private final Supplier<KvView> views;
  private final Headers headers;
  private final int targetBytes;
  private final Failpoints failpoints;
  private final RequestTimes times;
  private final ChunkMemory chunks;
  private final StreamReply<Encoded> reply;
  private final PacedAnswer pace;
  private Bytes from;
  private long revision;
  private long chunkKeys = FIRST_CHUNK_KEYS;
  private long delivered;

  RangeStreamer(
      Request.Range request,
      Supplier<KvView> views,
      Headers headers,
      int targetBytes,
      Failpoints failpoints,
      PacedAnswer.Workers workers,
      RequestTimes times,
      ChunkMemory chunks,
      StreamReply<Encoded> reply) {
    this.request = request;
    this.views = views;
    this.headers = headers;
    this.targetBytes = targetBytes;
    this.failpoints = failpoints;
    this.times = times;
    this.chunks = chunks;
    this.reply = reply;
    this.pace = new PacedAnswer(workers, this::sendOn, this::isDue, this::refuse);
    this.from = request.key();
    this.revision = request.revision();
  }

  private boolean isDue() {
    return !chunks.isWaiting() && reply.isReady();
  }

  void start() {
    reply.onReady(pace::proceed);
    pace.proceed();
  }

  private void refuse(EtcdException why) {
    pace.end();
    reply.refuse(why);
  }

  private void sendOn() {
    try (KvView view = views.get()) {
      while (!pace.hasEnded() && chunks.mayRead() && (delivered == 0 || reply.isReady()) && !reply.isCancelled()) {
        sendChunk(view);
      }
    } catch (EtcdException refusal) {
      refuse(refusal);
    } catch (IOException e) {
      refuse(DiskFailure.refusal(e));
    }
  }

  private void sendChunk(KvView view) throws IOException {
    failpoints.reach(Failpoint.BEFORE_RANGE_STREAM_CHUNK);
    long left = request.limit() > 0 ? request.limit() - delivered : Long.MAX_VALUE;
    long keys = Math.min(chunkKeys, left);
    RangeOptions options = request.options().at(revision).limit(request.countOnly() ? 0 : keys);
    KeyRange rest = KeyRange.decode(from, request.rangeEnd());
    RangeResult result = chunk(view, rest, options, keys > 1 ? 2L * targetBytes : Long.MAX_VALUE);
    if (result == null) {
      chunkKeys = Math.max(1, keys / 2); // the values have become larger
      return;
    }
    if (revision <= 0) {
      revision = result.revision();
    }
    boolean last = request.countOnly() || !result.more() || keys == left;
    Encoded chunk = encode(result, last);
    if (!chunks.tryCharge(chunk.size(), pace::proceed)) {
      return;
    }
    delivered += result.kvs().length;
    if (last) {
      if (result.more() && !request.countOnly()) {
        times.ranged(true, times.now()); // the count includes the remaining keys
      }
      pace.end();
      reply.next(chunk);
      reply.complete();
      return;
    }
    byte[] lastKey = StoredKv.decode(result.kvs()[result.kvs().length - 1]).key().array();
    from = Bytes.wrap(Arrays.copyOf(lastKey, lastKey.length + 1));
    adapt(chunk.size());
    reply.next(chunk);
  }

  private @Nullable RangeResult chunk(KvView view, KeyRange rest, RangeOptions options, long bytesMax)
      throws IOException {
    long begun = times.now();
    try {
      RangeResult result = view.rangeWithin(rest, options, bytesMax);
      if (result != null) {
        times.ranged(true, begun);
      }
      return result;
    } catch (EtcdException refusal) {
      times.ranged(false, begun);
      throw refusal;
    }
  }

  private void adapt(int sentBytes) {
    if (sentBytes < targetBytes / 2) {
      chunkKeys *= 2;
    } else if (sentBytes > 2L * targetBytes) {
      chunkKeys = Math.max(1, chunkKeys / 2);
    }
  }

  private Encoded encode(RangeResult result, boolean last) {
    ProtoWriter out = new ProtoWriter(ResponseCodec.capacity(result.kvs()) + 16);
    int mark = out.open(RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER);
    if (last) {
      headers.write(out, RangeResponse.HEADER_FIELD_NUMBER, result.revision());
    }
    RangeResponses.write(
        out,
        new RangeResult(
            result.kvs(), last ? delivered + result.count() : 0, last && result.more(), result.revision()));
    out.close(mark);
    return out.finish();
  }
}
