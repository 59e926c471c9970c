package dev.kvorum.server.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Reply;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Passes on only the first response. Any thread.
final class OneAnswer<A> implements Reply<A> {
  private final Reply<A> reply;
  private final AtomicBoolean answered = new AtomicBoolean();
  private volatile @Nullable Future<?> deadline;

  OneAnswer(Reply<A> reply) {
    this.reply = reply;
  }

  /// Asks `api`, and refuses if no answer has come in time.
  static <A> void ask(PeerQuestion<A> question, PeerApi api, PeerClient client, long timeoutNanos, Reply<A> reply) {
    try {
      OneAnswer<A> answer = new OneAnswer<>(reply);
      Runnable late = () -> answer.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "no answer in time"));
      answer.endsWith(client.loop().schedule(late, timeoutNanos, TimeUnit.NANOSECONDS));
      question.ask(api, answer);
    } catch (RejectedExecutionException ended) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "this member is stopping"));
    }
  }

  /// @param timer refuses when nothing has come; called off by the answer
  void endsWith(Future<?> timer) {
    deadline = timer;
    if (answered.get()) {
      timer.cancel(false);
    }
  }

  private boolean isFirst() {
    if (!answered.compareAndSet(false, true)) {
      return false;
    }
    Future<?> timer = deadline;
    if (timer != null) {
      timer.cancel(false);
    }
    return true;
  }

  @Override
  public void complete(A answer) {
    if (isFirst()) {
      reply.complete(answer);
    }
  }

  @Override
  public void refuse(EtcdException why) {
    if (isFirst()) {
      reply.refuse(why);
    }
  }
}
