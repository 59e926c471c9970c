package dev.kvorum.member.rpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;

/// Reports a request's outcome to an [AuditListener], and then to the caller.
record AuditedReply(AuditListener audit, AuditListener.Asked asked, Reply<Encoded> reply) implements Reply<Encoded> {
  @Override
  public void complete(Encoded answer) {
    audit.granted(asked, answer);
    reply.complete(answer);
  }

  @Override
  public void refuse(EtcdException why) {
    if (why.equals(APPLIED)) {
      audit.granted(asked, null);
    } else {
      audit.refused(asked, why);
    }
    reply.refuse(why);
  }

  @Override
  public boolean takesPieces(boolean areNested) {
    return reply.takesPieces(areNested);
  }

  @Override
  public StreamReply<Encoded> inPieces(int sizeBytes) {
    audit.granted(asked, null);
    return reply.inPieces(sizeBytes);
  }

  @Override
  public void validFrom(long nanos) {
    reply.validFrom(nanos);
  }
}
