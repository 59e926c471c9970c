package dev.kvorum.member.rpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.request.StreamReply;

/// Reports to an [AuditListener] that a response stream has begun or was refused.
final class AuditedStream implements StreamReply<Encoded> {
  private final AuditListener audit;
  private final AuditListener.Asked asked;
  private final StreamReply<Encoded> reply;
  /// Used only by the responding thread, one at a time.
  private boolean begun;

  AuditedStream(AuditListener audit, AuditListener.Asked asked, StreamReply<Encoded> reply) {
    this.audit = audit;
    this.asked = asked;
    this.reply = reply;
  }

  private void begin() {
    if (!begun) {
      begun = true;
      audit.granted(asked, null);
    }
  }

  @Override
  public void next(Encoded answer) {
    begin();
    reply.next(answer);
  }

  @Override
  public void complete() {
    begin();
    reply.complete();
  }

  @Override
  public void refuse(EtcdException why) {
    audit.refused(asked, why);
    reply.refuse(why);
  }

  @Override
  public boolean isReady() {
    return reply.isReady();
  }

  @Override
  public boolean isCancelled() {
    return reply.isCancelled();
  }

  @Override
  public void onReady(Runnable callback) {
    reply.onReady(callback);
  }
}
