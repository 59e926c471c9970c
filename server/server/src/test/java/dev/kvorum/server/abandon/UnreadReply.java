package dev.kvorum.server.abandon;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;

/// The reply of a client that reads nothing until its lifetime ends.
record UnreadReply(Lifetime lifetime) implements Reply<Encoded>, StreamReply<Encoded> {
  @Override
  public boolean takesPieces(boolean areNested) {
    return true;
  }

  @Override
  public StreamReply<Encoded> inPieces(int sizeBytes) {
    return this;
  }

  @Override
  public boolean isReady() {
    return false;
  }

  @Override
  public boolean isCancelled() {
    return lifetime.hasEnded();
  }

  @Override
  public void onReady(Runnable callback) {
    lifetime.whenEnded(callback);
  }

  @Override
  public void next(Encoded answer) {}

  @Override
  public void complete() {}

  @Override
  public void complete(Encoded answer) {}

  @Override
  public void refuse(EtcdException why) {}
}
