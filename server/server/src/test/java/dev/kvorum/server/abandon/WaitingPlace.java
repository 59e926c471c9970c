package dev.kvorum.server.abandon;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.abandon.Transport.Rpc;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The places where a request can wait: how to make it wait there, and which RPCs do.
enum WaitingPlace {
  TOKEN_CATCH_UP,
  QUOTA_CHECK,
  NO_LEADER,
  FULL_WINDOW,
  IN_RAFT,
  LOCK_IN_RAFT,
  READ_INDEX,
  APPLY,
  MEMORY,
  WORKERS,
  LARGE_READS,
  PASSWORDS,
  LEASE_CALL_TO_THE_LEADER,
  LOCK_QUEUE,
  PHYSICAL_COMPACTION,
  DEFRAGMENTATION;

  /// The prefix of the keys that the clients write.
  static final String WRITTEN = "written/";

  /// The prefix of the keys of the lock and of the election.
  static final String LOCK = "lock/";

  private static final int LEASES = 32;

  /// Makes the requests of [#rpcs] wait.
  void prepare(TwoMembers cluster) throws Exception {
    switch (this) {
      case TOKEN_CATCH_UP, IN_RAFT, READ_INDEX -> cluster.leaderLoops.stall("raft");
      case QUOTA_CHECK -> {
        cluster.followerLoops.stallPools();
        cluster.follower().quotas().set(List.of(new PrefixQuota(Bytes.utf8(WRITTEN), 1 << 20, 1_000, false, false)));
      }
      case NO_LEADER -> {
        cluster.followerLoops.stall("log"); // so the candidate cannot record its vote
        MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(cluster.follower().memberId()).build();
        cluster.leader().maintenance().moveLeader(move, Caller.LOCAL, Reply.of(done -> {}, why -> {}));
        TwoMembers.await("the follower has no leader", () -> !cluster.follower().hasLeader());
      }
      case FULL_WINDOW -> {
        cluster.leaderLoops.stall("raft");
        Request.Put put = Request.Put.of(Bytes.utf8("o"), Bytes.EMPTY);
        cluster.occupy(250, (caller, reply) -> cluster.follower().kv().put(put, caller, reply));
      }
      case LOCK_IN_RAFT, LEASE_CALL_TO_THE_LEADER -> {
        grantLeases(cluster);
        cluster.leaderLoops.stall("raft");
      }
      case APPLY -> {
        cluster.followerLoops.stall("apply");
        TwoMembers.put(cluster.leader(), "other", 1);
      }
      case MEMORY -> occupyWithReads(cluster, 1, 900_000, 60);
      case WORKERS -> {
        putManyKeys(cluster);
        cluster.followerLoops.stallPools();
        occupyWithReads(cluster, 0, 0, 8);
      }
      case LARGE_READS -> occupyWithReads(cluster, 3, 900_000, 8);
      case PASSWORDS -> {
        cluster.followerLoops.stallPools();
        AuthRequest.UserAdd user = new AuthRequest.UserAdd("other", "password", null, "");
        cluster.occupy(8, (caller, reply) -> cluster.follower().auth().addUser(user, caller, reply));
      }
      case LOCK_QUEUE -> {
        grantLeases(cluster);
        TwoMembers.put(cluster.follower(), LOCK + "holder", 1);
      }
      case PHYSICAL_COMPACTION -> {
        for (int i = 0; i < LEASES; i++) {
          TwoMembers.put(cluster.follower(), "other", 1);
        }
        cluster.followerLoops.stall("backend");
      }
      case DEFRAGMENTATION -> cluster.followerLoops.stall("backend");
    }
  }

  /// Each gets a different number from 1 on.
  List<IntFunction<Rpc>> rpcs() {
    List<IntFunction<Rpc>> puts = List.of(n -> rpc("KV/Put", put(n)), n -> rpc("KV/Txn", txn(put(n))));
    return switch (this) {
      case TOKEN_CATCH_UP ->
          Stream.concat(puts.stream(), reads(true).stream()).map(WaitingPlace::withNewerToken).toList();
      case QUOTA_CHECK, IN_RAFT -> puts;
      case NO_LEADER, FULL_WINDOW ->
          with(
              puts,
              List.of(
                  n -> rpc("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(text("a")).build()),
                  n -> rpc("KV/Compact", CompactionRequest.newBuilder().setRevision(1).build()),
                  n -> rpc("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(600).build()),
                  n -> rpc("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(n).build()),
                  n -> rpc("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("role").build())));
      case READ_INDEX, APPLY ->
          with(
              reads(false),
              List.of(
                  n -> rpc("Cluster/MemberList", MemberListRequest.newBuilder().setLinearizable(true).build()),
                  n -> rpc("Auth/Authenticate", AuthenticateRequest.newBuilder().setName("a").build()),
                  n -> rpc("v3electionpb.Election/Leader", LeaderRequest.newBuilder().setName(text("a")).build())));
      case MEMORY, WORKERS -> reads(true);
      case LARGE_READS -> reads(true).subList(0, 1);
      case PASSWORDS ->
          List.of(
              n -> rpc("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("a").setPassword("b").build()),
              n -> {
                var change = AuthUserChangePasswordRequest.newBuilder().setName("a").setPassword("b");
                return rpc("Auth/UserChangePassword", change.build());
              });
      case LEASE_CALL_TO_THE_LEADER ->
          List.of(
              n -> rpc("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(n).build()),
              n -> rpc("Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(n).build()));
      case LOCK_IN_RAFT, LOCK_QUEUE ->
          List.of(
              n -> rpc("v3lockpb.Lock/Lock", LockRequest.newBuilder().setName(text("lock")).setLease(n).build()),
              n -> {
                var campaign = CampaignRequest.newBuilder().setName(text("lock")).setLease(n);
                return rpc("v3electionpb.Election/Campaign", campaign.build());
              });
      case PHYSICAL_COMPACTION ->
          List.of(n -> rpc("KV/Compact", CompactionRequest.newBuilder().setRevision(n).setPhysical(true).build()));
      case DEFRAGMENTATION -> List.of(n -> rpc("Maintenance/Defragment", DefragmentRequest.getDefaultInstance()));
    };
  }

  /// Whether the requests are with the leader. The follower keeps their objects until it has the outcome.
  boolean isAtTheLeader() {
    return this == IN_RAFT || this == LOCK_IN_RAFT || this == LEASE_CALL_TO_THE_LEADER;
  }

  private static List<IntFunction<Rpc>> with(List<IntFunction<Rpc>> some, List<IntFunction<Rpc>> more) {
    List<IntFunction<Rpc>> all = new ArrayList<>(some);
    all.addAll(more);
    return all;
  }

  private static List<IntFunction<Rpc>> reads(boolean isSerializable) {
    RangeRequest range =
        RangeRequest.newBuilder().setKey(text("r")).setRangeEnd(text("s")).setSerializable(isSerializable).build();
    TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range)).build();
    return List.of(n -> rpc("KV/Range", range), n -> rpc("KV/Txn", txn), n -> rpc("KV/RangeStream", range));
  }

  private static IntFunction<Rpc> withNewerToken(IntFunction<Rpc> rpc) {
    return n -> new Rpc(rpc.apply(n).method(), rpc.apply(n).request(), "token.999999");
  }

  private static Rpc rpc(String method, Message request) {
    return new Rpc(method.contains(".") ? method : "etcdserverpb." + method, request, null);
  }

  private static PutRequest put(int number) {
    return PutRequest.newBuilder().setKey(text(WRITTEN + number)).build();
  }

  private static TxnRequest txn(PutRequest put) {
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void grantLeases(TwoMembers cluster) throws Exception {
    for (int id = 1; id <= LEASES; id++) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
      TwoMembers.call((caller, reply) -> cluster.follower().leases().grant(grant, caller, reply));
    }
  }

  /// More than a connection's loop reads by itself.
  private static void putManyKeys(TwoMembers cluster) throws Exception {
    List<Request.Op> puts =
        IntStream.range(0, 2_100).<Request.Op>mapToObj(i -> Request.Put.of(Bytes.utf8("r" + i), Bytes.EMPTY)).toList();
    Request.Txn txn = new Request.Txn(List.of(), puts, List.of());
    TwoMembers.call((caller, reply) -> cluster.follower().kv().txn(txn, caller, reply));
  }

  private static void occupyWithReads(TwoMembers cluster, int keys, int valueBytes, int reads) throws Exception {
    for (int i = 0; i < keys; i++) {
      TwoMembers.put(cluster.follower(), "r" + i, valueBytes);
    }
    Request.Range range = RequestCodec.decodeRange(reads(true).getFirst().apply(0).request().toByteArray());
    cluster.occupy(reads, (caller, reply) -> cluster.follower().kv().range(range, caller, reply));
  }
}
