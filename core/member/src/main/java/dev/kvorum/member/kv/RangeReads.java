package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.ApplyOutcome.Result.Incomplete;
import dev.kvorum.state.ChunkedResponse;
import dev.kvorum.state.KvReader;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.keys.KeyScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Serves a Range, or a transaction that only reads, from the newest view. A response that is too large for memory is
/// sent in chunks ([LargeAnswer]). Any other needs room in the [AnswerMemory]. Any thread.
record RangeReads(
    ViewReader reader, AnswerMemory answers, LargeAnswers largeAnswers, Headers headers, RequestTimes times) {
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
      reader.here(view, reply, seen -> read(seen, request, caller, reply));
    } else if (keys <= KEYS_WHOLE_MAX || !inPieces(request, reply)) {
      reader.onWorker(view, keys, caller, reply, seen -> read(seen, request, caller, reply));
    } else {
      reader.here(view, reply, seen -> readInPieces(seen, request, caller, reply));
    }
  }

  private void read(KvView view, Request.Range request, Caller caller, Reply<Encoded> reply) throws IOException {
    Encoded answer = encodeIfSmall(view, request);
    if (answer != null) {
      if (answers.tryCharge(caller, answer.size(), () -> serve(request, caller, reply), reply::refuse)) {
        reply.complete(answer);
      }
    } else if (inPieces(request, reply)) {
      readInPieces(view, request, caller, reply);
    } else {
      reader.chargeAnswerThen(
          request,
          caller,
          reply,
          seen -> reply.complete(Objects.requireNonNull(RangeResponses.encode(seen, request, headers, Long.MAX_VALUE))),
          seen -> send(KvReader.beginRange(seen, request), request, caller, reply));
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
    return reply.takesPieces(false) && KeyScan.suits(request.options());
  }

  private void readInPieces(KvView view, Request.Range request, Caller caller, Reply<Encoded> reply) {
    caller.lifetime().refundAnswer(); // the response may have grown during a wait
    send(KvReader.beginRange(view, request), request, caller, reply);
  }

  /// Serves a transaction that only reads.
  void serve(Request.Txn request, Caller caller, Reply<Encoded> reply) {
    reader.chargeAnswerThen(
        request,
        caller,
        reply,
        view -> reply.complete(ResponseCodec.encode(KvReader.txn(view, request, times::used), headers.responder())),
        view -> send(KvReader.beginTxn(view, request, times::used), request, caller, reply));
  }

  private void send(Incomplete begun, Request request, Caller caller, Reply<Encoded> reply) {
    ChunkedResponse response = new ChunkedResponse(begun, headers.responder(), () -> reader.judged(request, caller));
    largeAnswers.send(response, caller, reply, UnaryOperator.identity());
  }
}
