package dev.kvorum.member.concurrency;

import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.api.v3lockpb.LockResponse;
import dev.kvorum.api.v3lockpb.UnlockRequest;
import dev.kvorum.api.v3lockpb.UnlockResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.concurrency.Queue.Joined;
import dev.kvorum.member.concurrency.Queue.Place;
import dev.kvorum.member.kv.KvService;
import dev.kvorum.member.lease.LeaseService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.state.request.Request;
import java.util.List;

/// The Lock RPCs. Each name has one holder, until it unlocks or its lease ends.
public final class LockService {
  private static final EtcdException EXPIRED = EtcdException.of(GrpcCode.UNKNOWN, "mutex: session is expired");

  private final InnerCalls calls;
  private final WatchHub watches;
  private final Turns turns;

  public LockService(KvService kv, LeaseService leases, WatchHub watches, Turns turns) {
    this.calls = new InnerCalls(kv, leases);
    this.watches = watches;
    this.turns = turns;
  }

  /// Responds when the caller has the lock. A cancelled call deletes the caller's key.
  public void lock(LockRequest request, Caller caller, Reply<Encoded> reply) {
    calls.lease(
        request.getLease(),
        caller,
        lease ->
            Queue.of(request.getName())
                .join(lease, Bytes.EMPTY, calls, caller, joined -> await(joined, caller, reply), reply::refuse),
        reply::refuse);
  }

  private void await(Joined joined, Caller caller, Reply<Encoded> reply) {
    Place place = joined.place();
    if (joined.isFirst()) {
      answer(place, joined.header(), caller, reply);
      return;
    }
    new Turn(calls, watches, turns, caller, place, EXPIRED, header -> answer(place, header, caller, reply), reply)
        .await();
  }

  private void answer(Place place, ResponseHeader header, Caller caller, Reply<Encoded> reply) {
    if (caller.hasEnded()) {
      calls.forget(place.leaving(), caller);
      return;
    }
    LockResponse.Builder held =
        LockResponse.newBuilder().setHeader(header).setKey(UnsafeByteOperations.unsafeWrap(place.key().array()));
    reply.complete(Encoded.wrap(held.build().toByteArray()));
  }

  /// Deletes whatever key it is given, as etcd does.
  public void unlock(UnlockRequest request, Caller caller, Reply<Encoded> reply) {
    Bytes key = Bytes.wrap(request.getKey().toByteArray());
    Request.Txn deletion =
        new Request.Txn(List.of(), List.of(Request.DeleteRange.of(key, Bytes.EMPTY)), List.of());
    calls.txn(
        deletion,
        caller,
        done -> {
          UnlockResponse answer = UnlockResponse.newBuilder().setHeader(done.getHeader()).build();
          reply.complete(Encoded.wrap(answer.toByteArray()));
        },
        reply::refuse);
  }
}
