package dev.kvorum.server.abandon;

import static org.assertj.core.api.Assertions.assertThatNoException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.RpcProto;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.v3electionpb.V3ElectionProto;
import dev.kvorum.api.v3lockpb.V3LockProto;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.abandon.Transport.Rpc;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The places where a request can wait: how to make it wait there, and which RPCs do.
enum WaitingPlace {
  TOKEN_CATCH_UP,
  QUOTA_CHECK,
  NO_LEADER,
  FULL_BACKLOG,
  IN_RAFT,
  LOCK_IN_RAFT,
  READ_INDEX,
  APPLY,
  MEMORY,
  WORKERS,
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

  /// The proxy would join equal requests of these methods.
  private static final Map<String, String> STREAM_REQUESTS =
      Map.of("etcdserverpb.Watch/Watch", "create_request { key: '%d' }", "etcdserverpb.Lease/LeaseKeepAlive", "ID: %d");

  private static final Map<String, MethodDescriptor> METHODS =
      Stream.of(RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor())
          .flatMap(file -> file.getServices().stream())
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(one -> one.getService().getFullName() + "/" + one.getName(), one -> one));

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
      case FULL_BACKLOG -> {
        cluster.leaderLoops.stall("raft");
        // Small puts may fill all the memory for forwarded writes, and the empty ones leave no gap.
        long bytes = cluster.follower().memory().share(Part.PEERS) * 11 / 10; // with a margin
        occupyWithPuts(cluster, 4_000, (int) (bytes / 4_000));
        occupyWithPuts(cluster, 0, 500);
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

  /// The RPCs that can wait here. Each call gets a different number from 1 on.
  List<IntFunction<Rpc>> rpcs() {
    List<IntFunction<Rpc>> puts = List.of(n -> rpc("KV/Put", put(n)), n -> rpc("KV/Txn", txn(put(n))));
    return switch (this) {
      case TOKEN_CATCH_UP -> with(puts, withLogin()).stream().map(WaitingPlace::withNewerToken).toList();
      case QUOTA_CHECK -> puts;
      case NO_LEADER, FULL_BACKLOG, IN_RAFT -> with(puts, otherWrites());
      case READ_INDEX, APPLY ->
          with(
              reads(false),
              List.of(
                  call("Cluster/MemberList", "linearizable: true"),
                  call("Auth/AuthStatus", ""),
                  call("Auth/Authenticate", "name: 'a'"),
                  call("Maintenance/Downgrade", "version: '3.6'"),
                  call("v3electionpb.Election/Leader", "name: 'a'"),
                  call("v3electionpb.Election/Observe", "name: 'a'")));
      case MEMORY, WORKERS -> reads(true);
      case PASSWORDS ->
          List.of(
              call("Auth/UserAdd", "name: 'a' password: 'b'"),
              call("Auth/UserChangePassword", "name: 'a' password: 'b'"));
      case LEASE_CALL_TO_THE_LEADER ->
          List.of(call("Lease/LeaseKeepAlive", "ID: %d"), call("Lease/LeaseTimeToLive", "ID: %d"));
      case LOCK_IN_RAFT, LOCK_QUEUE ->
          List.of(
              call("v3lockpb.Lock/Lock", "name: 'lock' lease: %d"),
              call("v3electionpb.Election/Campaign", "name: 'lock' lease: %d"));
      case PHYSICAL_COMPACTION -> List.of(call("KV/Compact", "revision: %d physical: true"));
      case DEFRAGMENTATION -> List.of(call("Maintenance/Defragment", ""));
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

  /// Every method of etcd's API that needs a login.
  private static List<IntFunction<Rpc>> withLogin() {
    return METHODS.keySet().stream()
        .filter(method -> !method.endsWith("/Authenticate") && !method.endsWith("/AuthStatus"))
        .map(method -> call(method, STREAM_REQUESTS.getOrDefault(method, "")))
        .toList();
  }

  /// The methods that go through the log without an earlier wait, apart from the puts and the locks.
  private static List<IntFunction<Rpc>> otherWrites() {
    String leader = "leader { name: 'a' key: 'a/1' rev: 1 }";
    return List.of(
        call("KV/DeleteRange", "key: 'a'"),
        call("KV/Compact", "revision: 1"),
        call("Lease/LeaseGrant", "TTL: 600"),
        call("Lease/LeaseRevoke", "ID: %d"),
        call("Maintenance/Alarm", ""),
        call("Auth/AuthEnable", ""),
        call("Auth/AuthDisable", ""),
        call("Auth/UserAdd", "name: 'a' options { no_password: true }"),
        call("Auth/UserDelete", "name: 'a'"),
        call("Auth/UserGet", "name: 'a'"),
        call("Auth/UserList", ""),
        call("Auth/UserGrantRole", "user: 'a' role: 'a'"),
        call("Auth/UserRevokeRole", "name: 'a' role: 'a'"),
        call("Auth/RoleAdd", "name: 'a'"),
        call("Auth/RoleDelete", "role: 'a'"),
        call("Auth/RoleGet", "role: 'a'"),
        call("Auth/RoleList", ""),
        call("Auth/RoleGrantPermission", "name: 'a' perm { key: 'a' }"),
        call("Auth/RoleRevokePermission", "role: 'a' key: 'a'"),
        call("v3lockpb.Lock/Unlock", "key: 'a'"),
        call("v3electionpb.Election/Proclaim", leader),
        call("v3electionpb.Election/Resign", leader));
  }

  /// @param fields the request in protobuf's text format, with `%d` for the number of the call
  private static IntFunction<Rpc> call(String method, String fields) {
    return n -> {
      var request = DynamicMessage.newBuilder(Objects.requireNonNull(METHODS.get(fullName(method))).getInputType());
      assertThatNoException().isThrownBy(() -> TextFormat.merge(fields.replace("%d", "" + n), request));
      return rpc(method, request.build());
    };
  }

  private static String fullName(String method) {
    return method.contains(".") ? method : "etcdserverpb." + method;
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
    return new Rpc(fullName(method), request, null);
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

  private static void occupyWithPuts(TwoMembers cluster, int valueBytes, int count) throws Exception {
    Request.Put put = Request.Put.of(Bytes.utf8("o"), Bytes.wrap(new byte[valueBytes]));
    cluster.occupy(count, (caller, reply) -> cluster.follower().kv().put(put, caller, reply));
  }

  private static void occupyWithReads(TwoMembers cluster, int keys, int valueBytes, int reads) throws Exception {
    for (int i = 0; i < keys; i++) {
      TwoMembers.put(cluster.follower(), "r" + i, valueBytes);
    }
    Request.Range range = RequestCodec.decodeRange(reads(true).getFirst().apply(0).request().toByteArray());
    cluster.occupy(reads, (caller, reply) -> cluster.follower().kv().range(range, caller, reply));
  }
}
