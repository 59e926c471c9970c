package dev.kvorum.member.concurrency;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.CampaignResponse;
import dev.kvorum.api.v3electionpb.LeaderKey;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3electionpb.LeaderResponse;
import dev.kvorum.api.v3electionpb.ProclaimRequest;
import dev.kvorum.api.v3electionpb.ProclaimResponse;
import dev.kvorum.api.v3electionpb.ResignRequest;
import dev.kvorum.api.v3electionpb.ResignResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.concurrency.Queue.Joined;
import dev.kvorum.member.concurrency.Queue.Place;
import dev.kvorum.member.kv.KvService;
import dev.kvorum.member.lease.LeaseService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.Consumer;

/// The Election RPCs. Each name has one leader, which publishes a value and leads until its lease ends.
public final class ElectionService {
  private static final EtcdException NOT_LEADER = EtcdException.of(GrpcCode.UNKNOWN, "election: not leader");
  private static final EtcdException NO_LEADER = EtcdException.of(GrpcCode.UNKNOWN, "election: no leader");
  private static final EtcdException NOBODY_NAMED =
      EtcdException.of(GrpcCode.UNKNOWN, "\"leader\" field must be provided");

  private final InnerCalls calls;
  private final WatchHub watches;
  private final Turns turns;

  public ElectionService(KvService kv, LeaseService leases, WatchHub watches, Turns turns) {
    this.calls = new InnerCalls(kv, leases);
    this.watches = watches;
    this.turns = turns;
  }

  /// Responds when the caller becomes the leader. A cancelled call withdraws the candidate.
  public void campaign(CampaignRequest request, Caller caller, Reply<Encoded> reply) {
    Bytes value = Bytes.wrap(request.getValue().toByteArray());
    calls.lease(
        request.getLease(),
        caller,
        lease ->
            Queue.of(request.getName())
                .join(
                    lease,
                    value,
                    calls,
                    caller,
                    joined -> {
                      KeyValue before = joined.before();
                      LeaderKey self = leader(request, lease, joined.place());
                      if (before == null || before.getValue().equals(request.getValue())) {
                        await(self, joined, caller, reply);
                      } else {
                        Place place = joined.place();
                        Consumer<ResponseHeader> told = header -> await(self, joined, caller, reply);
                        proclaim(place, lease, value, caller, told, reply::refuse);
                      }
                    },
                    reply::refuse),
        reply::refuse);
  }

  private static LeaderKey leader(CampaignRequest request, long lease, Place place) {
    return LeaderKey.newBuilder()
        .setName(request.getName())
        .setKey(UnsafeByteOperations.unsafeWrap(place.key().array()))
        .setRev(place.revision())
        .setLease(lease)
        .build();
  }

  private void await(LeaderKey self, Joined joined, Caller caller, Reply<Encoded> reply) {
    Place place = joined.place();
    Runnable elected =
        () -> {
          if (caller.hasEnded()) {
            calls.forget(place.leaving(), caller);
          } else {
            answer(reply, CampaignResponse.newBuilder().setHeader(joined.header()).setLeader(self).build());
          }
        };
    if (joined.isFirst()) {
      elected.run();
      return;
    }
    new Turn(calls, watches, turns, caller, place, NOT_LEADER, header -> elected.run(), reply).await();
  }

  /// Changes the leader's value.
  public void proclaim(ProclaimRequest request, Caller caller, Reply<Encoded> reply) {
    if (!request.hasLeader()) {
      reply.refuse(NOBODY_NAMED);
      return;
    }
    Place place = place(request.getLeader());
    Bytes value = Bytes.wrap(request.getValue().toByteArray());
    calls.lease(
        request.getLeader().getLease(),
        caller,
        lease ->
            proclaim(
                place,
                lease,
                value,
                caller,
                header -> answer(reply, ProclaimResponse.newBuilder().setHeader(header).build()),
                reply::refuse),
        reply::refuse);
  }

  private void proclaim(
      Place place,
      long lease,
      Bytes value,
      Caller caller,
      Consumer<ResponseHeader> then,
      Consumer<EtcdException> refuse) {
    Request.Put put = new Request.Put(place.key(), value, lease, false, false, false);
    calls.txn(
        InnerCalls.txn(place.isKept(), List.of(put), List.of()),
        caller,
        done -> {
          if (done.getSucceeded()) {
            then.accept(done.getHeader());
          } else {
            refuse.accept(NOT_LEADER);
          }
        },
        refuse);
  }

  private static Place place(LeaderKey leader) {
    return new Place(Queue.of(leader.getName()), Bytes.wrap(leader.getKey().toByteArray()), leader.getRev());
  }

  /// Returns the current leader.
  public void leader(LeaderRequest request, Caller caller, Reply<Encoded> reply) {
    calls.range(
        Queue.of(request.getName()).oldest(),
        caller,
        found -> {
          if (found.getKvsCount() == 0) {
            reply.refuse(NO_LEADER);
          } else {
            answer(reply, LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(found.getKvs(0)).build());
          }
        },
        reply::refuse);
  }

  /// Streams the current leader, and each change of the leader or its value.
  public void observe(LeaderRequest request, Caller caller, StreamReply<Encoded> reply) {
    new Observation(calls, watches, Queue.of(request.getName()), caller, reply).begin();
  }

  /// Gives up the leadership, if the caller still has it.
  public void resign(ResignRequest request, Caller caller, Reply<Encoded> reply) {
    if (!request.hasLeader()) {
      reply.refuse(NOBODY_NAMED);
      return;
    }
    calls.txn(
        place(request.getLeader()).leaving(),
        caller,
        done -> answer(reply, ResignResponse.newBuilder().setHeader(done.getHeader()).build()),
        reply::refuse);
  }

  private static void answer(Reply<Encoded> reply, MessageLite message) {
    reply.complete(Encoded.wrap(message.toByteArray()));
  }
}
