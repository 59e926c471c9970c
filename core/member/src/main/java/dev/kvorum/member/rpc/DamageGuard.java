package dev.kvorum.member.rpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;

/// Keeps a member that knows of damage from answering with data.
public record DamageGuard(Damage damage) {
  /// Checks again at the answer, because a request can wait before it reads.
  public <Q> Rpc.Handler<Q> unary(Rpc.Handler<Q> handler) {
    return (request, caller, reply) -> {
      if (damage.isFound()) {
        reply.refuse(Damage.refusal());
      } else {
        handler.call(request, caller, new GuardedReply(damage, reply));
      }
    };
  }

  public <Q> Rpc.StreamHandler<Q> stream(Rpc.StreamHandler<Q> handler) {
    return (request, caller, reply) -> {
      if (damage.isFound()) {
        reply.refuse(Damage.refusal());
      } else {
        handler.call(request, caller, new GuardedStream(damage, reply));
      }
    };
  }

  /// Drops the rest of the answers, and ends with the refusal.
  private record GuardedStream(Damage damage, StreamReply<Encoded> reply) implements StreamReply<Encoded> {
    @Override
    public void next(Encoded answer) {
      if (!damage.isFound()) {
        reply.next(answer);
      }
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
    public boolean isStalled() {
      return reply.isStalled();
    }

    @Override
    public void onReady(Runnable callback) {
      reply.onReady(callback);
    }

    @Override
    public void complete() {
      if (damage.isFound()) {
        reply.refuse(Damage.refusal());
      } else {
        reply.complete();
      }
    }

    @Override
    public void refuse(EtcdException why) {
      reply.refuse(damage.isFound() ? Damage.refusal() : why);
    }
  }

  private record GuardedReply(Damage damage, Reply<Encoded> reply) implements Reply<Encoded> {
    @Override
    public void complete(Encoded answer) {
      if (damage.isFound()) {
        reply.refuse(Damage.refusal());
      } else {
        reply.complete(answer);
      }
    }

    @Override
    public void refuse(EtcdException why) {
      reply.refuse(damage.isFound() ? Damage.refusal() : why);
    }

    @Override
    public boolean takesPieces(boolean areNested) {
      return reply.takesPieces(areNested);
    }

    @Override
    public StreamReply<Encoded> inPieces(int sizeBytes) {
      return new GuardedStream(damage, reply.inPieces(sizeBytes));
    }

    @Override
    public void validFrom(long nanos) {
      reply.validFrom(nanos);
    }
  }
}
