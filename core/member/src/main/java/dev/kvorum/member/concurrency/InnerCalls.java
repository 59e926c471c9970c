package dev.kvorum.member.concurrency;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantResponse;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.member.kv.KvService;
import dev.kvorum.member.lease.LeaseService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// KV and lease requests that a lock or election makes with its caller's permissions. Responses arrive on the caller's
/// loop. Errors are passed on in etcd's form.
record InnerCalls(KvService kv, LeaseService leases) {
  /// The TTL of the lease that is granted when the request names none.
  private static final long LEASE_SECONDS = 60;

  void range(Request.Range range, Caller caller, Consumer<RangeResponse> then, Consumer<EtcdException> refuse) {
    kv.range(range, caller, reply(caller, RangeResponse::parseFrom, then, refuse));
  }

  void txn(Request.Txn txn, Caller caller, Consumer<TxnResponse> then, Consumer<EtcdException> refuse) {
    kv.txn(txn, caller, reply(caller, TxnResponse::parseFrom, then, refuse));
  }

  /// Deletes an abandoned key. If that fails, the key is deleted when its lease ends.
  void forget(Request.Txn deletion, Caller caller) {
    txn(deletion, caller.with(Lifetime.ENDLESS), done -> {}, refusal -> {});
  }

  /// Passes `id` to `then`, or the ID of a new lease if `id` is 0.
  void lease(long id, Caller caller, LongConsumer then, Consumer<EtcdException> refuse) {
    if (id != 0) {
      then.accept(id);
      return;
    }
    leases.grant(
        LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build(),
        caller,
        reply(caller, LeaseGrantResponse::parseFrom, granted -> then.accept(granted.getID()), refuse));
  }

  /// Does `then` if `guard` holds, else `otherwise`.
  static Request.Txn txn(Compare guard, List<Request.Op> then, List<Request.Op> otherwise) {
    return new Request.Txn(List.of(guard), then, otherwise);
  }

  private static <A> Reply<Encoded> reply(
      Caller caller, Rpc.Parse<A> parse, Consumer<A> then, Consumer<EtcdException> refuse) {
    return Reply.after(
        caller.lifetime()::refundAnswer, // the call may go on for long
        Reply.on(caller.home(), answer -> then.accept(parsed(parse, answer)), why -> refuse.accept(why.asInnerCall())));
  }

  static <A> A parsed(Rpc.Parse<A> parse, Encoded answer) {
    try {
      return parse.from(answer.toByteArray());
    } catch (IOException e) {
      throw new IllegalStateException("an answer of our own that is none", e);
    }
  }
}
