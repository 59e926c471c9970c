package dev.kvorum.member.quota;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Reply;

/// Runs `release` before the client gets its answer or refusal.
record ReleasingReply(Reply<Encoded> reply, Runnable release) implements Reply<Encoded> {
  @Override
  public void complete(Encoded answer) {
    release.run();
    reply.complete(answer);
  }

  @Override
  public void refuse(EtcdException why) {
    release.run();
    reply.refuse(why);
  }

  @Override
  public void whenLeft(Runnable then) {
    reply.whenLeft(then);
  }

  @Override
  public boolean isCancelled() {
    return reply.isCancelled();
  }
}
