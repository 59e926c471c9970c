package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.read.LargeReads;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KeyScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves a Range from the newest view. A response that is too large for memory is sent in chunks ([LargeRange]). Any
/// other needs room in the [AnswerMemory]. Any thread.
record RangeReads(
    ViewReader reader, FairWorkers workers, AnswerMemory answers, LargeReads largeReads, Headers headers,
    RequestTimes times) {
  /// A range with more keys is chunked without first trying to read it whole.
  private static final long KEYS_WHOLE_MAX = 16_384;

  /// A response with more bytes of records is chunked, if the request allows that.
  private static final long WHOLE_BYTES_MAX = 1L << 20;

  void serve(Request.Range request, Caller caller, Reply<Encoded> reply) {
    KvView view = reader.newest(request, caller, reply);
    if (view == null) {
      return;
    }
    long keys = reader.keysAtMost(view, request);
    if (reader.isShort(view, request, keys)) {
      reader.here(view, reply, seen -> read(seen, request, keys, caller, reply));
    } else if (keys <= KEYS_WHOLE_MAX || !inPieces(request, reply)) {
      reader.onWorker(view, keys, caller, reply, seen -> read(seen, request, keys, caller, reply));
    } else {
      view.close();
      readInPieces(request, keys, caller, reply);
    }
  }

  private void read(KvView view, Request.Range request, long keys, Caller caller, Reply<Encoded> reply)
      throws IOException {
    Encoded answer = encodeIfSmall(view, request);
    if (answer != null) {
      if (tryCharge(answer.size(), request, caller, reply)) {
        reply.complete(answer);
      }
    } else if (inPieces(request, reply)) {
      readInPieces(request, KEYS_WHOLE_MAX, caller, reply);
    } else {
      reader.onWorker(view.retain(), keys, caller, reply, seen -> readWhole(seen, request, caller, reply));
    }
  }

  private @Nullable Encoded encodeIfSmall(KvView view, Request.Range request) throws IOException {
    long begun = times.now();
    try {
      Encoded answer = RangeResponses.encode(view, request, headers, WHOLE_BYTES_MAX);
      times.ranged(true, begun);
      return answer;
    } catch (EtcdException refusal) {
      times.ranged(false, begun);
      throw refusal;
    }
  }

  private static boolean inPieces(Request.Range request, Reply<Encoded> reply) {
    return reply.takesPieces() && KeyScan.suits(request.options());
  }

  private void readInPieces(Request.Range request, long keys, Caller caller, Reply<Encoded> reply) {
    caller.lifetime().refundAnswer(); // the response may have grown during a wait
    LargeRange range = new LargeRange(request, () -> reader.judged(request, caller), headers, workers, caller, reply);
    largeReads.submit(caller, keys * ViewReader.KEY_NANOS, range, reply::refuse);
  }

  /// Reads a large range that cannot be streamed, because the caller needs it whole or sorted. The range is measured
  /// first, and read only if it fits the memory budget. Runs on a worker.
  private void readWhole(KvView view, Request.Range request, Caller caller, Reply<Encoded> reply) throws IOException {
    if (tryCharge(AnswerSize.ofWhole(view, request), request, caller, reply)) {
      reply.complete(Objects.requireNonNull(RangeResponses.encode(view, request, headers, Long.MAX_VALUE)));
    }
  }

  private boolean tryCharge(long answerBytes, Request.Range request, Caller caller, Reply<Encoded> reply) {
    return answers.tryCharge(caller, answerBytes, () -> serve(request, caller, reply), reply::refuse);
  }
}
