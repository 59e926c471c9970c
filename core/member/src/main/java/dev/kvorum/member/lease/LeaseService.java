package dev.kvorum.member.lease;

import com.google.protobuf.BytesValue;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseLeasesResponse;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseStatus;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LeaderCalls;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.kv.QuotaGuard;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.lease.Lease;
import dev.kvorum.state.lease.Leases;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The Lease RPCs. Any thread; remaining TTLs are read on the apply loop.
public final class LeaseService {
  private static final PeerApi.LeaseTimes UNKNOWN_LEASE = new PeerApi.LeaseTimes(-1, 0, List.of());

  /// The memory for listing and encoding one attached key, in addition to twice its length.
  private static final long KEY_BYTES = 80;

  private final World world;
  private final LeaderCalls leader;
  private final AppliedState state;
  private final ApplyLoop applyLoop;
  private final RaftLoop raftLoop;
  private final Proposals proposals;
  private final QuotaGuard quota;
  private final LeaseKeeper keeper;
  private final Headers headers;
  private final MemoryBudget memory;
  private final RenewalQueue renewals;

  public LeaseService(
      World world,
      MemberConfig config,
      PeerLinks links,
      LeaderCalls leader,
      AppliedState state,
      ApplyLoop applyLoop,
      RaftLoop raftLoop,
      Proposals proposals,
      QuotaGuard quota,
      LeaseKeeper keeper,
      Headers headers,
      MemoryBudget memory,
      Supplier<PeerView> peers) {
    this.world = world;
    this.leader = leader;
    this.state = state;
    this.applyLoop = applyLoop;
    this.raftLoop = raftLoop;
    this.proposals = proposals;
    this.quota = quota;
    this.keeper = keeper;
    this.headers = headers;
    this.memory = memory;
    this.renewals = new RenewalQueue(world.clock(), config, applyLoop, raftLoop, links, peers, keeper);
  }

  /// Starts to answer the calls that only Kvorum's members make.
  public void serve(PeerMethods methods) {
    methods.answer(RenewalBatch.METHOD, this::renewBatchForPeer);
    keeper.serve(methods);
  }

  public void grant(LeaseGrantRequest request, Caller caller, Reply<Encoded> reply) {
    long id = request.getID() == 0 ? proposals.nextLeaseId() : request.getID();
    Request.LeaseGrant grant = new Request.LeaseGrant(request.getTTL(), id);
    if (!quota.admits(grant)) {
      quota.raiseAlarm(proposals, () -> reply.refuse(QuotaGuard.refusal()));
      return;
    }
    proposals.propose(
        caller,
        grant,
        outcome -> {
          if (outcome.refusal() == null) { // a refusal can come on another thread
            rememberClient(id, caller);
          }
          headers.answer(outcome, reply);
        },
        reply);
  }

  /// On the apply loop.
  private void rememberClient(long id, Caller caller) {
    if (applyLoop.machine().leases().contains(id)) {
      keeper.clients().put(id, caller, world.clock().nanos());
    }
  }

  public void revoke(LeaseRevokeRequest request, Caller caller, Reply<Encoded> reply) {
    proposals.propose(
        caller,
        new Request.LeaseRevoke(request.getID()),
        outcome -> headers.answer(outcome, reply),
        reply);
  }

  /// Renews one lease. A [RenewalStream] orders the renewals of a client.
  public void keepAlive(LeaseKeepAliveRequest request, Caller caller, Reply<Encoded> reply) {
    long id = request.getID();
    // With authentication, a renewal checks the permission for every key of the lease.
    Executor home = state.rights().isEnabled() ? applyLoop.loop() : applyLoop.shortTasks();
    Runnable renew =
        () -> {
          ResponseHeader before = headers.at(applyLoop.machine().keys().currentRevision());
          if (refused(judge(caller).writingKeysOf(id), reply)) {
            return;
          }
          rememberClient(id, caller);
          renewals.renew(
              id,
              caller,
              answering(
                  reply,
                  ttlSeconds ->
                      LeaseKeepAliveResponse.newBuilder().setHeader(before).setID(id).setTTL(ttlSeconds).build(),
                  0L));
        };
    new WaitingTask(caller.on(home), renew, reply::refuse).run();
  }

  public void timeToLive(LeaseTimeToLiveRequest request, Caller caller, Reply<Encoded> reply) {
    long id = request.getID();
    boolean keys = request.getKeys();
    Reply<PeerApi.LeaseTimes> told = answering(reply, times -> timeToLive(id, times), UNKNOWN_LEASE);
    LongPredicate room = bytes -> caller.lifetime().tryCharge(bytes, true);
    applyLoop.runFor(
        caller,
        () ->
            leader.ask(
                caller,
                here -> timeToLiveHere(caller, id, keys, room, here),
                (peer, there) -> peer.leaseTimeToLive(caller, id, keys, there),
                why -> why.error() == EtcdError.LEASE_NOT_FOUND,
                toReader(id, caller, told)),
        reply);
  }

  /// Passes on the keys of a lease if `caller` may read them all. The check uses the keys in the response, because the
  /// leader may know more keys than this member.
  private Reply<PeerApi.LeaseTimes> toReader(long id, Caller caller, Reply<PeerApi.LeaseTimes> reply) {
    return Reply.of(
        times -> {
          PermissionCheck.Attached told = (lease, spans) -> times.keys().stream().allMatch(spans::contains);
          if (!refused(judge(caller, told).readingKeysOf(id), reply)) {
            reply.complete(times);
          }
        },
        reply::refuse);
  }

  /// The caller's permissions, including the keys of leases. Only on the apply loop, which owns those keys.
  private PermissionCheck judge(Caller caller) {
    return judge(caller, applyLoop.machine().leases());
  }

  private PermissionCheck judge(Caller caller, PermissionCheck.Attached attached) {
    AuthView now = state.rights();
    return new PermissionCheck(now, caller.login().in(now), attached);
  }

  private static boolean refused(@Nullable EtcdError why, Reply<?> reply) {
    if (why == null) {
      return false;
    }
    reply.refuse(EtcdException.of(why));
    return true;
  }

  private LeaseTimeToLiveResponse timeToLive(long id, PeerApi.LeaseTimes times) {
    LeaseTimeToLiveResponse.Builder answer =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(headers.at(state.currentRevision()))
            .setID(id)
            .setTTL(times.remainingSeconds())
            .setGrantedTTL(times.grantedSeconds());
    times.keys().forEach(key -> answer.addKeys(UnsafeByteOperations.unsafeWrap(key.array())));
    return answer.build();
  }

  /// Encodes a result. A missing lease gives the response `unknown`, not an error.
  private static <A> Reply<A> answering(Reply<Encoded> reply, Function<A, MessageLite> message, A unknown) {
    return new Reply<>() {
      @Override
      public void complete(A answer) {
        reply.complete(Encoded.wrap(message.apply(answer).toByteArray()));
      }

      @Override
      public void refuse(EtcdException why) {
        if (why.error() == EtcdError.LEASE_NOT_FOUND) {
          complete(unknown);
        } else {
          reply.refuse(why);
        }
      }

      @Override
      public void validFrom(long nanos) {
        reply.validFrom(nanos);
      }
    };
  }

  // ---- On the leader ----

  /// Another member forwards one renewal with etcd's call. An expired lease is reported once it is revoked. Any thread.
  public void renewForPeer(long id, Reply<Long> reply) {
    renewForPeer(List.of(id), Reply.of(ttls -> answerPeer(id, ttls.getFirst(), reply), reply::refuse));
  }

  private void answerPeer(long id, long ttlSeconds, Reply<Long> reply) {
    if (ttlSeconds == LeaseKeeper.EXPIRED) {
      applyLoop.loop().schedule(RenewalQueue.RETRY_NANOS, () -> renewForPeer(id, reply));
    } else if (ttlSeconds == 0) {
      reply.refuse(EtcdException.of(EtcdError.LEASE_NOT_FOUND));
    } else {
      reply.complete(ttlSeconds);
    }
  }

  private void renewBatchForPeer(BytesValue ids, Reply<BytesValue> reply) {
    renewForPeer(
        RenewalBatch.decode(ids),
        Reply.of(ttlSeconds -> reply.complete(RenewalBatch.encode(ttlSeconds)), reply::refuse));
  }

  private void renewForPeer(List<Long> ids, Reply<List<Long>> ttlSeconds) {
    world.failpoints().reach(Failpoint.BEFORE_SERVE_HTTP_LEASE_RENEW);
    onLeader(keeper.homeFor(ids.size()), () -> keeper.renew(ids, ttlSeconds), ttlSeconds);
  }

  /// Another member asks for a lease's TTL. Any thread.
  public void timeToLiveForPeer(long id, boolean keys, Reply<PeerApi.LeaseTimes> reply) {
    world.failpoints().reach(Failpoint.BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE);
    onLeader(applyLoop.loop(), () -> timeToLiveHere(Caller.LOCAL, id, keys, memory::hasRoomForAnswer, reply), reply);
  }

  /// A follower refuses. The leader runs `then` at once, because the keeper waits for the committed entries itself.
  private void onLeader(Executor home, Runnable then, Reply<?> reply) {
    if (!raftLoop.status().leader()) {
      reply.refuse(EtcdException.of(EtcdError.NOT_LEADER));
      return;
    }
    new WaitingTask(Caller.member(home), then, reply::refuse).run();
  }

  /// @param room says whether an answer of so many bytes may be made
  private void timeToLiveHere(
      Caller caller, long id, boolean keys, LongPredicate room, Reply<PeerApi.LeaseTimes> reply) {
    keeper.whenTtlsKnown(caller, () -> timeToLiveNow(id, keys, room, reply), reply::refuse);
  }

  private void timeToLiveNow(long id, boolean withKeys, LongPredicate room, Reply<PeerApi.LeaseTimes> reply) {
    world.failpoints().reach(Failpoint.BEFORE_LOOKUP_WHEN_LEASE_TIME_TO_LIVE);
    Lease lease = applyLoop.machine().leases().get(id);
    Long remainingNanos = lease == null ? null : keeper.remainingNanos(id);
    if (lease == null || remainingNanos == null) {
      reply.refuse(EtcdException.of(EtcdError.LEASE_NOT_FOUND));
      return;
    }
    List<Bytes> keys = new ArrayList<>();
    if (withKeys) {
      Leases leases = applyLoop.machine().leases();
      if (!room.test(2 * leases.keyBytes(lease) + leases.keyCount(lease) * KEY_BYTES)) {
        reply.refuse(MemoryBudget.refusal());
        return;
      }
      leases.forEachKey(lease, keys::add);
    }
    reply.complete(
        new PeerApi.LeaseTimes(TimeUnit.NANOSECONDS.toSeconds(remainingNanos), lease.ttlSeconds(), keys));
  }

  /// Lists this member's leases, the earliest expiry first.
  public void list(LeaseLeasesRequest request, Caller caller, Reply<Encoded> reply) {
    applyLoop.runFor(caller, () -> listNow(caller, reply), reply);
  }

  private void listNow(Caller caller, Reply<Encoded> reply) {
    LeaseLeasesResponse.Builder answer =
        LeaseLeasesResponse.newBuilder().setHeader(headers.at(applyLoop.machine().keys().currentRevision()));
    PermissionCheck check = judge(caller);
    for (long id : keeper.expiry().idsByExpiry()) {
      if (refused(check.readingKeysOf(id), reply)) {
        return;
      }
      answer.addLeases(LeaseStatus.newBuilder().setID(id));
    }
    reply.complete(Encoded.wrap(answer.build().toByteArray()));
  }
}
