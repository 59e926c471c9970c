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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a [ChunkedResponse] on the workers, at the pace of the client.
///
/// A client may stall for any time, unless its response holds what others need: an old view, which keeps pages of the
/// database from being reused, or room for which other responses wait.
final class LargeAnswer {
  private static final Logger LOG = LoggerFactory.getLogger(LargeAnswer.class);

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

  /// Moves to the newest view, unless a step is due, which does that itself. Any thread.
  void renewView() {
    pace.runIfResting(
        () -> {
          try {
            response.moveToNewestView();
          } catch (EtcdException refusal) {
            fail(refusal);
          }
        });
  }

  private void step() {
    try {
      if (stream == null) {
        measure();
      } else if (stream.isCancelled()) {
        end();
      } else if (chunks.mayRead() && stream.isReady()) {
        deliver(stream);
      } else if (stream.isStalled() && (chunks.isPrepaid() || !response.moveToNewestView())) {
        giveUp();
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
    chunks.keepOnly(response.heldBytes());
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

  private void giveUp() {
    LOG.atWarn()
        .addKeyValue("response-size", response.size())
        .log("gave up on a client that does not read the response it asked for");
    chunks.countAbandoned();
    fail(EtcdException.of(GrpcCode.DEADLINE_EXCEEDED, "the client does not read its response"));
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
    chunks.close();
    ended.run();
  }
}
