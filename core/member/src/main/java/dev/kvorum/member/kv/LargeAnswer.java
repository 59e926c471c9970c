package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.state.ChunkedResponse;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Sends a [ChunkedResponse] on the workers, at the pace of the client.
final class LargeAnswer {
  /// The maximum message size of Go's gRPC, less the framing.
  private static final int MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 16;

  private final ChunkedResponse response;
  private final ChunkMemory chunks;
  private final Reply<Encoded> reply;
  private final UnaryOperator<EtcdException> statusOf;
  private final Runnable ended;
  private final PacedAnswer pace;
  private @Nullable StreamReply<Encoded> stream;

  /// @param statusOf gives the client's error for a failure
  /// @param ended runs last, in any case
  LargeAnswer(
      ChunkedResponse response, ChunkMemory chunks, PacedAnswer.Workers workers, Reply<Encoded> reply,
      UnaryOperator<EtcdException> statusOf, Runnable ended) {
    this.response = response;
    this.chunks = chunks;
    this.reply = reply;
    this.statusOf = statusOf;
    this.ended = ended;
    this.pace = new PacedAnswer(workers, this::step, this::isDue, this::fail);
  }

  void start() {
    pace.proceed();
  }

  private void step() {
    try {
      if (stream == null) {
        measure();
      } else if (stream.isCancelled()) {
        end();
      } else if (chunks.mayRead() && stream.isReady()) {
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
    return out == null || out.isReady() && !chunks.isWaiting() || out.isCancelled();
  }

  private void measure() throws IOException {
    if (response.measure()) {
      return;
    }
    if (response.size() > MESSAGE_BYTES_MAX) {
      throw EtcdException.of(
          GrpcCode.RESOURCE_EXHAUSTED,
          "grpc: trying to send message larger than max (" + response.size() + " vs. " + Integer.MAX_VALUE + ")");
    }
    StreamReply<Encoded> begun = reply.inPieces((int) response.size());
    stream = begun;
    begun.onReady(pace::proceed);
  }

  private void deliver(StreamReply<Encoded> out) throws IOException {
    Encoded chunk = response.next(chunks.nextChunkBytes(), size -> chunks.tryCharge(size, pace::proceed));
    if (chunk == null) {
      return;
    }
    out.next(chunk);
    if (!response.hasNext()) {
      out.complete();
      end();
    }
  }

  private void fail(EtcdException why) {
    StreamReply<Encoded> out = stream;
    if (out == null) {
      reply.refuse(statusOf.apply(why));
    } else {
      out.refuse(statusOf.apply(why));
    }
    end();
  }

  private void end() {
    pace.end();
    response.close();
    ended.run();
  }
}
