package dev.kvorum.member.request;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Invariant;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/// Where the one answer to a request goes. Exactly one of the two is called, once, from any thread; neither blocks.
///
/// An answer too large to be held is given in pieces instead, if whoever waits [#takesPieces]: then [#inPieces] takes the
/// place of the two.
public interface Reply<T> {
  /// Ends a write that has taken effect, if its response cannot be sent.
  EtcdException APPLIED =
      EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: the write is applied, but its response has failed");

  void complete(T answer);

  void refuse(EtcdException why);

  /// Takes an answer that `reply` is to have as a message.
  static <A> Reply<A> asMessage(Reply<Encoded> reply, Function<A, MessageLite> message) {
    return of(answer -> reply.complete(Encoded.wrap(message.apply(answer).toByteArray())), reply::refuse);
  }

  /// Takes the answer or the refusal on the thread that gives it.
  static <A> Reply<A> of(Consumer<A> complete, Consumer<EtcdException> refuse) {
    return on(Runnable::run, complete, refuse);
  }

  /// Runs `first` before `reply` gets its answer or refusal.
  static <A> Reply<A> after(Runnable first, Reply<A> reply) {
    return new Reply<>() {
      @Override
      public void complete(A answer) {
        first.run();
        reply.complete(answer);
      }

      @Override
      public void refuse(EtcdException why) {
        first.run();
        reply.refuse(why);
      }

      @Override
      public boolean takesPieces(boolean areNested) {
        return reply.takesPieces(areNested);
      }

      @Override
      public StreamReply<A> inPieces(int sizeBytes) {
        first.run();
        return reply.inPieces(sizeBytes);
      }
    };
  }

  /// Hands the answer or the refusal over to `loop`.
  static <A> Reply<A> on(Executor loop, Consumer<A> complete, Consumer<EtcdException> refuse) {
    return new Reply<>() {
      @Override
      public void complete(A answer) {
        loop.execute(() -> complete.accept(answer));
      }

      @Override
      public void refuse(EtcdException why) {
        loop.execute(() -> refuse.accept(why));
      }
    };
  }

  /// Whether an answer may come in pieces; else it is made whole, whatever memory that takes.
  ///
  /// @param areNested whether a piece may end inside a field of the message
  default boolean takesPieces(boolean areNested) {
    return false;
  }

  /// Begins an answer of `sizeBytes` that comes in pieces, as fast as the peer reads them.
  default StreamReply<T> inPieces(int sizeBytes) {
    throw Invariant.unreachable("this caller wants its answer whole");
  }

  /// Precedes an answer that states a duration: the duration counts from this time on the member's clock.
  default void validFrom(long nanos) {}
}
