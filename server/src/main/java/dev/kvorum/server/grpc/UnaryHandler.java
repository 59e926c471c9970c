package dev.kvorum.server.grpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.call.StreamReply;
import dev.kvorum.member.rpc.Rpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// One request, one answer, completed whenever and from wherever, written on the connection's loop.
///
/// @param gate what is asked of every call before its handler
record UnaryHandler<Q>(RequestParser<Q> parser, Gate gate, Rpc.Handler<Q> method)
    implements ServerCallHandler<byte[], Object> {
  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], Object> call, Metadata headers) {
    One one = new One(call, headers);
    if (one.isBooked()) {
      call.request(2);
    }
    return one;
  }

  private final class One extends ServedCall<Object> implements Reply<Encoded> {
    private byte @Nullable [] request;
    private volatile @Nullable PiecedReply pieces;
    private RequestStats.@Nullable Asked asked;
    /// What was answered, for the log: the last of it, or all.
    private @Nullable Encoded answer;
    private int answerBytes;
    private Runnable whenLeft = () -> {};

    One(ServerCall<byte[], Object> call, Metadata headers) {
      super(call, headers, UnaryHandler.this.gate);
    }

    @Override
    public void onMessage(byte[] message) {
      if (request != null) {
        endNow(Status.INTERNAL.withDescription("Too many requests"));
      }
      request = message;
    }

    @Override
    public void onHalfClose() {
      byte[] bytes = request;
      if (hasEnded()) {
        return;
      }
      if (bytes == null) {
        endNow(Status.INTERNAL.withDescription("Half-closed without a request"));
        return;
      }
      request = null;
      try {
        Q parsed = parser.request(bytes);
        begin();
        received(bytes);
        check(parsed);
        asked(parsed);
        asked = new RequestStats.Asked(parsed, bytes.length, System.nanoTime());
        method.call(parsed, caller, this);
      } catch (EtcdException refusal) {
        refuse(refusal);
      }
    }

    @Override
    public void complete(Encoded whole) {
      ConnectionLoop.run(caller.home(), () -> answered(whole));
    }

    private void answered(Encoded whole) {
      if (!hasEnded()) {
        call.sendHeaders(new Metadata());
        call.sendMessage(whole);
        sent(whole.size());
        answered(Status.OK, whole, whole.size());
      }
    }

    private void answered(Status status, @Nullable Encoded last, int bytes) {
      answer = last;
      answerBytes = bytes;
      endNow(status);
    }

    @Override
    public void refuse(EtcdException why) {
      end(Statuses.of(why));
    }

    @Override
    public boolean takesPieces() {
      return true;
    }

    @Override
    public StreamReply<Encoded> inPieces(int sizeBytes) {
      PiecedReply begun =
          new PiecedReply(
              call,
              caller.home(),
              sizeBytes,
              gate.stallNanos(),
              (status, sentBytes, last) -> {
                if (sentBytes > 0) {
                  sent(sentBytes);
                }
                answered(status, last, sentBytes);
              });
      pieces = begun;
      if (hasEnded()) {
        ConnectionLoop.run(caller.home(), begun::cancelled);
      }
      return begun;
    }

    @Override
    public boolean isCancelled() {
      return hasEnded();
    }

    /// On the connection's loop.
    @Override
    public void whenLeft(Runnable then) {
      whenLeft = then;
      if (hasEnded()) {
        then.run();
      }
    }

    @Override
    void left() {
      whenLeft.run();
    }

    @Override
    public void onReady() {
      PiecedReply begun = pieces;
      if (begun != null) {
        begun.ready();
      }
    }

    /// A refusal counts as a message, too.
    @Override
    void ending(Status status) {
      if (!status.isOk() && answerBytes == 0) {
        sent(0);
      }
    }

    @Override
    void counted() {
      RequestStats.Asked begun = asked;
      if (begun != null) {
        asked = null;
        gate.stats().ended(call, begun, answer, answerBytes);
      }
      answer = null; // the call lives until its client has read all: long enough for a list to grow old in the heap
    }

    @Override
    void released() {
      PiecedReply begun = pieces;
      if (begun != null) {
        begun.cancelled();
      }
    }
  }
}
