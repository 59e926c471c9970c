package dev.kvorum.member;

import static dev.kvorum.member.access.Access.ANYBODY;
import static dev.kvorum.member.access.Access.BY_CONTENT;
import static dev.kvorum.member.access.Access.ROOT;
import static dev.kvorum.member.access.Access.SIGNED_IN;

import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGetRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvorum.api.etcdserverpb.AuthUserDeleteRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGetRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.DowngradeRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3electionpb.ProclaimRequest;
import dev.kvorum.api.v3electionpb.ResignRequest;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.api.v3lockpb.UnlockRequest;
import dev.kvorum.member.access.Access;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.concurrency.ElectionService;
import dev.kvorum.member.concurrency.LockService;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.lease.RenewalStream;
import dev.kvorum.member.rpc.DamageGuard;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RpcRequests;
import dev.kvorum.state.request.AuthRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Every method of etcd's API on one page, each with the callers that may use it. An [Extension] adds its own methods.
public final class RpcTable {
  private final List<Rpc<?>> methods = new ArrayList<>();
  private final Admission admission;
  private final AuditListener audit;
  private final DamageGuard guard;

  private RpcTable(Member member) {
    this.admission = member.admission();
    this.audit = member.audit();
    this.guard = new DamageGuard(member.damage());
    keys(member);
    leases(member);
    members(member);
    maintenance(member);
    users(member);
    roles(member);
    locks(member);
    elections(member);
    member.extensions().forEach(extension -> extension.addRpcs(this));
  }

  public static List<Rpc<?>> of(Member member) {
    return List.copyOf(new RpcTable(member).methods);
  }

  private void keys(Member member) {
    var kv = member.kv();
    unary("KV/Range", BY_CONTENT, RequestCodec::decodeRange, kv::range);
    stream("KV/RangeStream", BY_CONTENT, RequestCodec::decodeRange, kv::rangeStream);
    unary("KV/Put", BY_CONTENT, RequestCodec::decodePut, kv::put);
    unary("KV/DeleteRange", BY_CONTENT, RequestCodec::decodeDeleteRange, kv::deleteRange);
    unary("KV/Txn", BY_CONTENT, RequestCodec::decodeTxn, kv::txn);
    unary("KV/Compact", ROOT, CompactionRequest::parseFrom, kv::compact);
    methods.add(
        new Rpc.Watch(full("Watch/Watch"), WatchRequest::parseFrom, admission, audit, member.watches()));
  }

  private void leases(Member member) {
    var leases = member.leases();
    unary("Lease/LeaseGrant", SIGNED_IN, LeaseGrantRequest::parseFrom, leases::grant);
    unary("Lease/LeaseRevoke", SIGNED_IN, LeaseRevokeRequest::parseFrom, leases::revoke);
    repeated("Lease/LeaseKeepAlive", SIGNED_IN, RenewalStream::parse, leases::keepAlive);
    unary("Lease/LeaseTimeToLive", SIGNED_IN, LeaseTimeToLiveRequest::parseFrom, leases::timeToLive);
    unary("Lease/LeaseLeases", SIGNED_IN, LeaseLeasesRequest::parseFrom, leases::list);
  }

  private void members(Member member) {
    var cluster = member.cluster();
    unaryWithoutData("Cluster/MemberList", SIGNED_IN, MemberListRequest::parseFrom, cluster::memberList);
    unaryWithoutData("Cluster/MemberAdd", ROOT, MemberAddRequest::parseFrom, cluster::memberAdd);
    unaryWithoutData("Cluster/MemberRemove", ROOT, MemberRemoveRequest::parseFrom, cluster::memberRemove);
    unaryWithoutData("Cluster/MemberUpdate", ROOT, MemberUpdateRequest::parseFrom, cluster::memberUpdate);
    unaryWithoutData("Cluster/MemberPromote", ROOT, MemberPromoteRequest::parseFrom, cluster::memberPromote);
  }

  private void maintenance(Member member) {
    var maintenance = member.maintenance();
    unaryWithoutData("Maintenance/Alarm", RpcTable::alarm, AlarmRequest::parseFrom, maintenance::alarm);
    unaryWithoutData("Maintenance/Status", SIGNED_IN, StatusRequest::parseFrom, maintenance::status);
    unary("Maintenance/Defragment", ROOT, DefragmentRequest::parseFrom, maintenance::defragment);
    unaryWithoutData("Maintenance/Hash", ROOT, HashRequest::parseFrom, maintenance::hash);
    unaryWithoutData("Maintenance/HashKV", ROOT, HashKVRequest::parseFrom, maintenance::hashKv);
    stream("Maintenance/Snapshot", ROOT, SnapshotRequest::parseFrom, maintenance::snapshot);
    unaryWithoutData("Maintenance/MoveLeader", ROOT, MoveLeaderRequest::parseFrom, maintenance::moveLeader);
    unary("Maintenance/Downgrade", ROOT, DowngradeRequest::parseFrom, member.downgrades()::downgrade);
  }

  private static Access alarm(AlarmRequest request) {
    return request.getAction() == AlarmAction.GET ? SIGNED_IN : ROOT;
  }

  private void users(Member member) {
    var auth = member.auth();
    unaryWithoutData("Auth/AuthStatus", ANYBODY, in -> new AuthRequest.Status(), auth::status);
    unaryWithoutData("Auth/Authenticate", ANYBODY, AuthenticateRequest::parseFrom, auth::authenticate);
    unary("Auth/AuthEnable", ROOT, in -> new AuthRequest.Enable(), auth::ask);
    unary("Auth/AuthDisable", ROOT, in -> new AuthRequest.Disable(), auth::ask);
    unary("Auth/UserAdd", ROOT, in -> RpcRequests.of(AuthUserAddRequest.parseFrom(in)), auth::addUser);
    unary("Auth/UserDelete", ROOT, in -> RpcRequests.of(AuthUserDeleteRequest.parseFrom(in)), auth::ask);
    unary(
        "Auth/UserChangePassword",
        ROOT,
        in -> RpcRequests.of(AuthUserChangePasswordRequest.parseFrom(in)),
        auth::changePassword);
    unary("Auth/UserGrantRole", ROOT, in -> RpcRequests.of(AuthUserGrantRoleRequest.parseFrom(in)), auth::ask);
    unary("Auth/UserRevokeRole", ROOT, in -> RpcRequests.of(AuthUserRevokeRoleRequest.parseFrom(in)), auth::ask);
    unary("Auth/UserGet", BY_CONTENT, in -> RpcRequests.of(AuthUserGetRequest.parseFrom(in)), auth::ask);
    unary("Auth/UserList", ROOT, in -> new AuthRequest.UserList(), auth::ask);
  }

  private void roles(Member member) {
    var auth = member.auth();
    unary("Auth/RoleAdd", ROOT, in -> RpcRequests.of(AuthRoleAddRequest.parseFrom(in)), auth::ask);
    unary("Auth/RoleDelete", ROOT, in -> RpcRequests.of(AuthRoleDeleteRequest.parseFrom(in)), auth::ask);
    unary("Auth/RoleGet", BY_CONTENT, in -> RpcRequests.of(AuthRoleGetRequest.parseFrom(in)), auth::ask);
    unary("Auth/RoleList", ROOT, in -> new AuthRequest.RoleList(), auth::ask);
    unary(
        "Auth/RoleGrantPermission",
        ROOT,
        in -> RpcRequests.of(AuthRoleGrantPermissionRequest.parseFrom(in)),
        auth::ask);
    unary(
        "Auth/RoleRevokePermission",
        ROOT,
        in -> RpcRequests.of(AuthRoleRevokePermissionRequest.parseFrom(in)),
        auth::ask);
  }

  /// Their reads and writes are checked with the caller's permissions.
  private void locks(Member member) {
    var locks = new LockService(member.kv(), member.leases(), member.watches(), member.turns());
    unary("v3lockpb.Lock/Lock", SIGNED_IN, LockRequest::parseFrom, locks::lock);
    unary("v3lockpb.Lock/Unlock", BY_CONTENT, UnlockRequest::parseFrom, locks::unlock);
  }

  private void elections(Member member) {
    var elections = new ElectionService(member.kv(), member.leases(), member.watches(), member.turns());
    unary("v3electionpb.Election/Campaign", SIGNED_IN, CampaignRequest::parseFrom, elections::campaign);
    unary("v3electionpb.Election/Proclaim", SIGNED_IN, ProclaimRequest::parseFrom, elections::proclaim);
    unary("v3electionpb.Election/Leader", BY_CONTENT, LeaderRequest::parseFrom, elections::leader);
    stream("v3electionpb.Election/Observe", BY_CONTENT, LeaderRequest::parseFrom, elections::observe);
    unary("v3electionpb.Election/Resign", BY_CONTENT, ResignRequest::parseFrom, elections::resign);
  }

  /// Adds the package that most methods share.
  private static String full(String name) {
    return name.indexOf('.') < 0 ? "etcdserverpb." + name : name;
  }

  /// Adds a method that a damaged member serves, too, because it returns no keys or values.
  public <Q> void unaryWithoutData(String name, Access access, Rpc.Parse<Q> parse, Rpc.Handler<Q> handler) {
    unaryWithoutData(name, request -> access, parse, handler);
  }

  private <Q> void unaryWithoutData(
      String name, Function<Q, Access> access, Rpc.Parse<Q> parse, Rpc.Handler<Q> handler) {
    methods.add(new Rpc.Unary<>(full(name), false, parse, access, admission, audit, handler));
  }

  /// @param name `package.Service/Method`
  public <Q> void unary(String name, Access access, Rpc.Parse<Q> parse, Rpc.Handler<Q> handler) {
    unaryWithoutData(name, access, parse, guard.unary(handler));
  }

  private <Q> void repeated(String name, Access access, Rpc.Parse<Q> parse, Rpc.Handler<Q> handler) {
    methods.add(new Rpc.Unary<>(full(name), true, parse, request -> access, admission, audit, guard.unary(handler)));
  }

  private <Q> void stream(String name, Access access, Rpc.Parse<Q> parse, Rpc.StreamHandler<Q> handler) {
    methods.add(new Rpc.Stream<>(full(name), parse, access, admission, audit, guard.stream(handler)));
  }
}
