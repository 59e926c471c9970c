package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvorum.api.authpb.Permission;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvorum.api.etcdserverpb.AuthDisableRequest;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGetRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleListRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthStatusRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvorum.api.etcdserverpb.AuthUserDeleteRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGetRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthUserListRequest;
import dev.kvorum.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.DowngradeRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.inspectpb.AccessRequest;
import dev.kvorum.api.inspectpb.ActivityGrpc;
import dev.kvorum.api.inspectpb.BackupsRequest;
import dev.kvorum.api.inspectpb.ChangesRequest;
import dev.kvorum.api.inspectpb.CoordinationGrpc;
import dev.kvorum.api.inspectpb.DiagnosisGrpc;
import dev.kvorum.api.inspectpb.DifferencesRequest;
import dev.kvorum.api.inspectpb.KeyspaceGrpc;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.TimelineRequest;
import dev.kvorum.api.inspectpb.TimesRequest;
import dev.kvorum.api.inspectpb.TopRequest;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.VersionsRequest;
import dev.kvorum.api.inspectpb.WatchersRequest;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.ElectionGrpc;
import dev.kvorum.api.v3electionpb.LeaderKey;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3electionpb.ProclaimRequest;
import dev.kvorum.api.v3electionpb.ResignRequest;
import dev.kvorum.api.v3lockpb.LockGrpc;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.api.v3lockpb.UnlockRequest;
import dev.kvorum.server.gateway.JsonClient;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls every method of etcd's API as every kind of user, and compares with etcd's documented access rules.
class AccessTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("b");
  private static final long LEASE = 7;

  /// Its key in a queue under [#KEY].
  private static final ByteString CANDIDATE = ByteString.copyFromUtf8("b/7");
  private static final String ANONYMOUS = "etcdserver: user name is empty";
  private static final String DENIED = "etcdserver: permission denied";

  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(), MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor(),
          KeyspaceGrpc.getServiceDescriptor(), ActivityGrpc.getServiceDescriptor(),
          CoordinationGrpc.getServiceDescriptor(), DiagnosisGrpc.getServiceDescriptor());

  /// The users that may call a method.
  private enum Rule {
    EVERYBODY,
    SIGNED_IN,
    READER,
    WRITER,
    ROOT
  }

  /// Whose roles allow nothing, the key beside, reading the key, or all with it.
  private enum Who {
    NOBODY,
    STRANGER,
    NEIGHBOUR,
    READER,
    OWNER,
    ROOT;

    boolean may(Rule rule) {
      return switch (rule) {
        case EVERYBODY -> true;
        case SIGNED_IN -> this != NOBODY;
        case READER -> this == READER || this == OWNER || this == ROOT;
        case WRITER -> this == OWNER || this == ROOT;
        case ROOT -> this == ROOT;
      };
    }

    String refusal() {
      return this == NOBODY ? ANONYMOUS : DENIED;
    }
  }

  private record Row(String method, Rule rule, Message request) {}

  @TempDir Path directory;
  EtcdServer server;
  ManagedChannel channel;
  private final Map<Who, String> tokens = new EnumMap<>(Who.class);

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start(directory, "--bcrypt-cost=4", "--audit-log-path=" + directory.resolve("audit.log"));
    channel = TestServer.channel(server);
    var auth = AuthGrpc.newBlockingStub(channel);
    for (Who who : Who.values()) {
      if (who != Who.NOBODY) {
        auth.userAdd(AuthUserAddRequest.newBuilder().setName(name(who)).setPassword("pw").build());
      }
    }
    grant(auth, Who.NEIGHBOUR, Permission.Type.READWRITE, "c");
    grant(auth, Who.READER, Permission.Type.READ, "b");
    grant(auth, Who.OWNER, Permission.Type.READWRITE, "b");
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    LeaseGrpc.newBlockingStub(channel).leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build());
    KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(KEY).setLease(LEASE).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    for (Who who : Who.values()) {
      if (who != Who.NOBODY) {
        AuthenticateRequest login = AuthenticateRequest.newBuilder().setName(name(who)).setPassword("pw").build();
        tokens.put(who, auth.authenticate(login).getToken());
      }
    }
  }

  private static String name(Who who) {
    return who.name().toLowerCase(Locale.ROOT);
  }

  private static void grant(AuthGrpc.AuthBlockingStub auth, Who who, Permission.Type type, String key) {
    String role = name(who) + "-role";
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
    ByteString behind = ByteString.copyFromUtf8(Character.toString(key.charAt(0) + 1));
    Permission permission =
        Permission.newBuilder().setPermType(type).setKey(ByteString.copyFromUtf8(key)).setRangeEnd(behind).build();
    auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name(who)).setRole(role).build());
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow();
    server.stop();
  }

  /// In an order in which no call takes away what the next ones need. What root is let do is refused for other reasons,
  /// where it would end the member.
  private static List<Row> rows() {
    return List.of(
        new Row("inspectpb.Keyspace/Usage", Rule.SIGNED_IN, UsageRequest.getDefaultInstance()),
        new Row("inspectpb.Keyspace/Search", Rule.SIGNED_IN, SearchRequest.newBuilder().setPattern(KEY).build()),
        new Row("inspectpb.Keyspace/Versions", Rule.READER, VersionsRequest.newBuilder().setKey(KEY).build()),
        new Row("inspectpb.Keyspace/Changes", Rule.SIGNED_IN, ChangesRequest.getDefaultInstance()),
        new Row(
            "inspectpb.Keyspace/Differences", Rule.SIGNED_IN,
            DifferencesRequest.newBuilder().setFromRevision(1).build()),
        new Row("inspectpb.Keyspace/Times", Rule.SIGNED_IN, TimesRequest.getDefaultInstance()),
        new Row("inspectpb.Keyspace/Access", Rule.EVERYBODY, AccessRequest.getDefaultInstance()),
        new Row("inspectpb.Activity/Top", Rule.ROOT, TopRequest.getDefaultInstance()),
        new Row("inspectpb.Coordination/Watchers", Rule.ROOT, WatchersRequest.getDefaultInstance()),
        new Row("inspectpb.Coordination/Leases", Rule.SIGNED_IN, LeasesRequest.getDefaultInstance()),
        new Row("inspectpb.Coordination/Locks", Rule.SIGNED_IN, LocksRequest.getDefaultInstance()),
        new Row("inspectpb.Diagnosis/Report", Rule.SIGNED_IN, ReportRequest.getDefaultInstance()),
        new Row("inspectpb.Diagnosis/Timeline", Rule.SIGNED_IN, TimelineRequest.getDefaultInstance()),
        new Row("inspectpb.Diagnosis/Backups", Rule.ROOT, BackupsRequest.getDefaultInstance()),
        new Row("KV/Range", Rule.READER, RangeRequest.newBuilder().setKey(KEY).build()),
        new Row("KV/RangeStream", Rule.READER, RangeRequest.newBuilder().setKey(KEY).build()),
        new Row("KV/Txn", Rule.READER, txn(RequestOp.newBuilder().setRequestRange(
            RangeRequest.newBuilder().setKey(KEY)))),
        new Row("KV/Txn", Rule.WRITER, txn(RequestOp.newBuilder().setRequestTxn(
            txn(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY).setIgnoreLease(true)))))),
        new Row("Watch/Watch", Rule.READER, WatchRequest.newBuilder().setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(KEY)).build()),
        new Row("Watch/Watch", Rule.ROOT, WatchRequest.newBuilder().setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(KEY).setRangeEnd(ByteString.copyFrom(new byte[1]))).build()),
        new Row("Lease/LeaseGrant", Rule.SIGNED_IN, LeaseGrantRequest.newBuilder().setTTL(60).build()),
        new Row("Lease/LeaseLeases", Rule.READER, LeaseLeasesRequest.getDefaultInstance()),
        new Row("Lease/LeaseTimeToLive", Rule.SIGNED_IN, LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build()),
        new Row("Lease/LeaseTimeToLive", Rule.READER,
            LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build()),
        new Row("Lease/LeaseKeepAlive", Rule.WRITER, LeaseKeepAliveRequest.newBuilder().setID(LEASE).build()),
        new Row("KV/Put", Rule.WRITER, PutRequest.newBuilder().setKey(KEY).setLease(LEASE).build()),
        new Row("v3lockpb.Lock/Lock", Rule.WRITER, LockRequest.newBuilder().setName(KEY).setLease(LEASE).build()),
        new Row("v3lockpb.Lock/Unlock", Rule.WRITER, UnlockRequest.newBuilder().setKey(CANDIDATE).build()),
        new Row("v3electionpb.Election/Campaign", Rule.WRITER,
            CampaignRequest.newBuilder().setName(KEY).setLease(LEASE).build()),
        new Row("v3electionpb.Election/Leader", Rule.READER, LeaderRequest.newBuilder().setName(KEY).build()),
        new Row("v3electionpb.Election/Observe", Rule.READER, LeaderRequest.newBuilder().setName(KEY).build()),
        new Row("v3electionpb.Election/Proclaim", Rule.WRITER,
            ProclaimRequest.newBuilder().setLeader(LeaderKey.newBuilder().setKey(CANDIDATE).setLease(LEASE)).build()),
        new Row("v3electionpb.Election/Resign", Rule.WRITER,
            ResignRequest.newBuilder().setLeader(LeaderKey.newBuilder().setKey(CANDIDATE)).build()),
        new Row("Lease/LeaseRevoke", Rule.WRITER, LeaseRevokeRequest.newBuilder().setID(LEASE).build()),
        new Row("KV/DeleteRange", Rule.WRITER, DeleteRangeRequest.newBuilder().setKey(KEY).build()),
        new Row("KV/Compact", Rule.ROOT, CompactionRequest.newBuilder().setRevision(1).build()),
        new Row("Cluster/MemberList", Rule.SIGNED_IN, MemberListRequest.getDefaultInstance()),
        new Row("Cluster/MemberAdd", Rule.ROOT, MemberAddRequest.newBuilder().addPeerURLs("no URL").build()),
        new Row("Cluster/MemberRemove", Rule.ROOT, MemberRemoveRequest.newBuilder().setID(1).build()),
        new Row("Cluster/MemberUpdate", Rule.ROOT,
            MemberUpdateRequest.newBuilder().setID(1).addPeerURLs("http://127.0.0.1:1").build()),
        new Row("Cluster/MemberPromote", Rule.ROOT, MemberPromoteRequest.newBuilder().setID(1).build()),
        new Row("Maintenance/Alarm", Rule.SIGNED_IN, AlarmRequest.getDefaultInstance()),
        new Row("Maintenance/Alarm", Rule.ROOT, AlarmRequest.newBuilder().setAction(AlarmAction.DEACTIVATE).build()),
        new Row("Maintenance/Status", Rule.SIGNED_IN, StatusRequest.getDefaultInstance()),
        new Row("Maintenance/Defragment", Rule.ROOT, DefragmentRequest.getDefaultInstance()),
        new Row("Maintenance/Hash", Rule.ROOT, HashRequest.getDefaultInstance()),
        new Row("Maintenance/HashKV", Rule.ROOT, HashKVRequest.getDefaultInstance()),
        new Row("Maintenance/Snapshot", Rule.ROOT, SnapshotRequest.getDefaultInstance()),
        new Row("Maintenance/MoveLeader", Rule.ROOT, MoveLeaderRequest.newBuilder().setTargetID(1).build()),
        new Row("Maintenance/Downgrade", Rule.ROOT, DowngradeRequest.newBuilder().setVersion("3.6").build()),
        new Row("Auth/AuthStatus", Rule.EVERYBODY, AuthStatusRequest.getDefaultInstance()),
        new Row("Auth/Authenticate", Rule.EVERYBODY, AuthenticateRequest.newBuilder().setName("x").build()),
        new Row("Auth/AuthEnable", Rule.ROOT, AuthEnableRequest.getDefaultInstance()),
        new Row("Auth/UserAdd", Rule.ROOT, AuthUserAddRequest.newBuilder().setName("x").setPassword("x").build()),
        new Row("Auth/UserGet", Rule.ROOT, AuthUserGetRequest.newBuilder().setName("root").build()),
        new Row("Auth/UserList", Rule.ROOT, AuthUserListRequest.getDefaultInstance()),
        new Row("Auth/UserChangePassword", Rule.ROOT,
            AuthUserChangePasswordRequest.newBuilder().setName("x").setPassword("y").build()),
        new Row("Auth/RoleAdd", Rule.ROOT, AuthRoleAddRequest.newBuilder().setName("x").build()),
        new Row("Auth/UserGrantRole", Rule.ROOT,
            AuthUserGrantRoleRequest.newBuilder().setUser("x").setRole("x").build()),
        new Row("Auth/RoleGrantPermission", Rule.ROOT,
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("x")
                .setPerm(Permission.newBuilder().setKey(KEY))
                .build()),
        new Row("Auth/RoleGet", Rule.ROOT, AuthRoleGetRequest.newBuilder().setRole("x").build()),
        new Row("Auth/RoleList", Rule.ROOT, AuthRoleListRequest.getDefaultInstance()),
        new Row("Auth/RoleRevokePermission", Rule.ROOT,
            AuthRoleRevokePermissionRequest.newBuilder().setRole("x").setKey(KEY).build()),
        new Row("Auth/UserRevokeRole", Rule.ROOT,
            AuthUserRevokeRoleRequest.newBuilder().setName("x").setRole("x").build()),
        new Row("Auth/RoleDelete", Rule.ROOT, AuthRoleDeleteRequest.newBuilder().setRole("x").build()),
        new Row("Auth/UserDelete", Rule.ROOT, AuthUserDeleteRequest.newBuilder().setName("x").build()),
        new Row("Auth/AuthDisable", Rule.ROOT, AuthDisableRequest.getDefaultInstance()));
  }

  /// One way to call a method.
  @FunctionalInterface
  private interface Door {
    /// @return the response or the error
    String answer(String method, Message request, @Nullable String token) throws Exception;
  }

  private static TxnRequest txn(RequestOp.Builder op) {
    return TxnRequest.newBuilder().addFailure(op).build();
  }

  @Test
  void everyMethodIsOpenToThoseAloneWhoMayCallIt() throws Exception {
    Map<String, MethodDescriptor<?, ?>> all = new LinkedHashMap<>();
    SERVICES.forEach(service -> service.getMethods().forEach(one -> all.put(one.getFullMethodName(), one)));
    isGuarded(all.keySet(), (method, request, token) -> heard(Objects.requireNonNull(all.get(method)), request, token));
  }

  @Test
  void aTransactionIsJudgedByWhatLiesDeepestInItTakenOrNot() throws Exception {
    Map<TxnRequest, Rule> nested = new LinkedHashMap<>();
    nested.put(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(KEY)).build(), Rule.READER);
    nest(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY)), Rule.READER, nested);
    nest(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)), Rule.WRITER, nested);
    DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder().setKey(KEY).build();
    nest(RequestOp.newBuilder().setRequestDeleteRange(deletion), Rule.WRITER, nested);
    for (int depth = 1; depth <= 3; depth++) {
      Map.copyOf(nested).forEach((txn, rule) -> nest(RequestOp.newBuilder().setRequestTxn(txn), rule, nested));
    }
    assertThat(nested).hasSize(7 * (1 + 2 + 4 + 8));
    for (Map.Entry<TxnRequest, Rule> txn : nested.entrySet()) {
      for (Who who : Who.values()) {
        assertThat(heard(KVGrpc.getTxnMethod(), txn.getKey(), tokens.get(who)))
            .as("%s by %s", txn.getKey(), who)
            .isEqualTo(who.may(txn.getValue()) ? "" : who.refusal());
      }
    }
  }

  /// Adds the transactions that have `op` in either branch.
  private static void nest(RequestOp.Builder op, Rule rule, Map<TxnRequest, Rule> into) {
    into.put(TxnRequest.newBuilder().addSuccess(op).build(), rule);
    into.put(TxnRequest.newBuilder().addFailure(op).build(), rule);
  }

  @Test
  void theJsonGatewayIsNoWayAroundThat() throws Exception {
    InetSocketAddress address = server.clientAddresses().getFirst();
    try (JsonClient client = new JsonClient("http://127.0.0.1:" + address.getPort())) {
      isGuarded(client.methods(), client::firstLine);
    }
  }

  /// @param methods all that can be called there
  private void isGuarded(Set<String> methods, Door door) throws Exception {
    Set<String> missing = new TreeSet<>(methods);
    List<String> wrong = new ArrayList<>();
    for (Row row : rows()) {
      String method = row.method().indexOf('.') < 0 ? "etcdserverpb." + row.method() : row.method();
      if (!methods.contains(method)) {
        continue;
      }
      missing.remove(method);
      for (Who who : Who.values()) {
        String expected = who.may(row.rule()) ? "let in" : who.refusal();
        String told = door.answer(method, row.request(), tokens.get(who));
        String heard = told.contains(ANONYMOUS) ? ANONYMOUS : told.contains(DENIED) ? DENIED : "let in";
        if (!heard.equals(expected)) {
          wrong.add(row.method() + " by " + who + ": " + heard + " instead of " + expected);
        }
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(missing).as("methods that nobody has called").isEmpty();
  }

  private <Q, A> String heard(MethodDescriptor<Q, A> method, Message request, @Nullable String token)
      throws Exception {
    try (Conversation<Q, A> call = new Conversation<>(method, token)) {
      call.send(request);
      return call.next();
    }
  }

  /// etcd checks only at the creation, so a watch there survives the loss of its permission.
  @Test
  void aWatchEndsWithTheRightToIt() throws Exception {
    try (var watch = new Conversation<>(WatchGrpc.getWatchMethod(), tokens.get(Who.READER))) {
      watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
      assertThat(watch.next()).isEmpty();
      try (var revoke = new Conversation<>(AuthGrpc.getUserRevokeRoleMethod(), tokens.get(Who.ROOT))) {
        revoke.send(AuthUserRevokeRoleRequest.newBuilder().setName("reader").setRole("reader-role").build());
        revoke.next();
      }
      assertThat(watch.next()).endsWith(DENIED);
    }
  }

  /// The log, the database and the snapshots of etcd once held passwords as they were typed.
  @Test
  void noPasswordIsWrittenAnywhere() throws Exception {
    String secret = "Tr0ub4dor&3";
    try (var add = new Conversation<>(AuthGrpc.getUserAddMethod(), tokens.get(Who.ROOT))) {
      add.send(AuthUserAddRequest.newBuilder().setName("new").setPassword(secret).build());
      assertThat(add.next()).isEmpty();
    }
    try (var signIn = new Conversation<>(AuthGrpc.getAuthenticateMethod(), null)) {
      signIn.send(AuthenticateRequest.newBuilder().setName("new").setPassword(secret).build());
      assertThat(signIn.next()).isEmpty();
    }
    server.stop();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)).as("%s", file)
            .doesNotContain(secret);
      }
    }
  }

  @Test
  void theAuditLogTellsWhoDidWhatAndWhoWasRefusedIt() throws Exception {
    Message put = PutRequest.newBuilder().setKey(KEY).build();
    WatchCreateRequest watch = WatchCreateRequest.newBuilder().setKey(KEY).build();
    Path log = directory.resolve("audit.log");
    heard(KVGrpc.getPutMethod(), put, tokens.get(Who.OWNER));
    heard(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KEY).build(), tokens.get(Who.READER));
    heard(KVGrpc.getPutMethod(), put, tokens.get(Who.READER));
    heard(WatchGrpc.getWatchMethod(), WatchRequest.newBuilder().setCreateRequest(watch).build(),
        tokens.get(Who.STRANGER));
    heard(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), tokens.get(Who.ROOT));
    heard(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), tokens.get(Who.OWNER));
    heard(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.newBuilder().setName("owner").build(), null);
    heard(KVGrpc.getPutMethod(), put, "forged");
    SearchRequest.Builder search = SearchRequest.newBuilder().setPrefix(KEY).setPattern(CANDIDATE);
    heard(KeyspaceGrpc.getSearchMethod(), search.build(), tokens.get(Who.READER));
    heard(KeyspaceGrpc.getSearchMethod(), search.setInValues(true).build(), tokens.get(Who.READER));
    heard(ActivityGrpc.getTopMethod(), TopRequest.getDefaultInstance(), tokens.get(Who.ROOT));
    heard(ActivityGrpc.getTopMethod(), TopRequest.getDefaultInstance(), tokens.get(Who.READER));
    heard(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(2).build(), tokens.get(Who.ROOT));
    server.stop();
    List<String> lines = Files.readAllLines(log);
    String lastLogin = lines.stream().filter(line -> line.contains("\"name\":\"root\"")).toList().getLast();
    List<String> told =
        lines.stream()
            .skip(lines.indexOf(lastLogin) + 1)
            .map(line -> line.replaceAll("\\{\"ts\":\"[^\"]*\",|\"remote\":\"127.0.0.1:[0-9]+\",|[\"}]", ""))
            .toList();
    assertThat(told)
        .containsExactly(
            "user:owner,method:etcdserverpb.KV/Put,key:b,code:OK",
            "user:reader,method:etcdserverpb.KV/Put,key:b,code:PermissionDenied,error:" + DENIED,
            "user:stranger,method:etcdserverpb.Watch/Watch,key:b,code:PermissionDenied,error:" + DENIED,
            "user:root,method:etcdserverpb.Maintenance/Snapshot,code:OK",
            "user:owner,method:etcdserverpb.Maintenance/Snapshot,code:PermissionDenied,error:" + DENIED,
            "method:etcdserverpb.Auth/Authenticate,name:owner,code:InvalidArgument,"
                + "error:etcdserver: authentication failed, invalid user ID or password",
            "method:etcdserverpb.KV/Put,key:b,code:Unauthenticated,error:etcdserver: invalid auth token",
            "user:reader,method:inspectpb.Keyspace/Search,prefix:b,code:OK",
            "user:reader,method:inspectpb.Activity/Top,code:PermissionDenied,error:" + DENIED,
            "user:root,method:etcdserverpb.KV/Compact,compact_revision:2,code:OK");
  }

  @Test
  void aTokenThatNobodyWasGivenIsRefused() throws Exception {
    Message range = RangeRequest.newBuilder().setKey(KEY).build();
    for (String forged : List.of("", "x", "aaaaaaaaaaaaaaaa.3", "aaaaaaaaaaaaaaaa.99999999999")) {
      try (var call = new Conversation<>(KVGrpc.getRangeMethod(), forged)) {
        call.send(range);
        assertThat(call.next()).as(forged).isEqualTo("etcdserver: invalid auth token");
      }
    }
  }

  /// One call with a token.
  private final class Conversation<Q, A> extends ClientCall.Listener<A> implements AutoCloseable {
    private final ClientCall<Q, A> call;
    private final LinkedBlockingQueue<String> heard = new LinkedBlockingQueue<>();

    Conversation(MethodDescriptor<Q, A> method, @Nullable String token) {
      call = channel.newCall(method, CallOptions.DEFAULT);
      Metadata headers = new Metadata();
      if (token != null) {
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      }
      call.start(this, headers);
      call.request(10);
    }

    @SuppressWarnings("unchecked")
    void send(Message request) {
      call.sendMessage((Q) request);
      call.halfClose();
    }

    /// The next answer: why it ended, if it says so, or nothing.
    String next() throws InterruptedException {
      String next = heard.poll(20, TimeUnit.SECONDS);
      assertThat(next).as("an answer in time").isNotNull();
      return next;
    }

    @Override
    public void onMessage(A answer) {
      heard.add(answer instanceof WatchResponse watched ? watched.getCancelReason() : "");
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      heard.add(String.valueOf(status.getDescription()));
    }

    @Override
    public void close() {
      call.cancel("heard enough", null);
    }
  }
}
