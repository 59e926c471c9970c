package dev.kvorum.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.kvorum.api.etcdserverpb.RpcProto;
import dev.kvorum.api.inspectpb.ActivityProto;
import dev.kvorum.api.inspectpb.CoordinationProto;
import dev.kvorum.api.inspectpb.DiagnosisProto;
import dev.kvorum.api.inspectpb.KeyspaceProto;
import dev.kvorum.api.v3electionpb.V3ElectionProto;
import dev.kvorum.api.v3lockpb.V3LockProto;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A method and the path under which it is served.
///
/// @param method `package.Service/Method`
record Route(String method, Descriptor request, Descriptor answer) {
  /// etcd's routes, and then Kvorum's own. etcd has no route for `RangeStream`.
  private static final String PATHS =
      """
      etcdserverpb.KV/Range                     /v3/kv/range
      etcdserverpb.KV/Put                       /v3/kv/put
      etcdserverpb.KV/DeleteRange               /v3/kv/deleterange
      etcdserverpb.KV/Txn                       /v3/kv/txn
      etcdserverpb.KV/Compact                   /v3/kv/compaction
      etcdserverpb.Watch/Watch                  /v3/watch
      etcdserverpb.Lease/LeaseGrant             /v3/lease/grant
      etcdserverpb.Lease/LeaseRevoke            /v3/lease/revoke           /v3/kv/lease/revoke
      etcdserverpb.Lease/LeaseKeepAlive         /v3/lease/keepalive
      etcdserverpb.Lease/LeaseTimeToLive        /v3/lease/timetolive       /v3/kv/lease/timetolive
      etcdserverpb.Lease/LeaseLeases            /v3/lease/leases           /v3/kv/lease/leases
      etcdserverpb.Cluster/MemberAdd            /v3/cluster/member/add
      etcdserverpb.Cluster/MemberRemove         /v3/cluster/member/remove
      etcdserverpb.Cluster/MemberUpdate         /v3/cluster/member/update
      etcdserverpb.Cluster/MemberList           /v3/cluster/member/list
      etcdserverpb.Cluster/MemberPromote        /v3/cluster/member/promote
      etcdserverpb.Maintenance/Alarm            /v3/maintenance/alarm
      etcdserverpb.Maintenance/Status           /v3/maintenance/status
      etcdserverpb.Maintenance/Defragment       /v3/maintenance/defragment
      etcdserverpb.Maintenance/Hash             /v3/maintenance/hash
      etcdserverpb.Maintenance/HashKV           /v3/maintenance/hashkv
      etcdserverpb.Maintenance/Snapshot         /v3/maintenance/snapshot
      etcdserverpb.Maintenance/MoveLeader       /v3/maintenance/transfer-leadership
      etcdserverpb.Maintenance/Downgrade        /v3/maintenance/downgrade
      etcdserverpb.Auth/AuthEnable              /v3/auth/enable
      etcdserverpb.Auth/AuthDisable             /v3/auth/disable
      etcdserverpb.Auth/AuthStatus              /v3/auth/status
      etcdserverpb.Auth/Authenticate            /v3/auth/authenticate
      etcdserverpb.Auth/UserAdd                 /v3/auth/user/add
      etcdserverpb.Auth/UserGet                 /v3/auth/user/get
      etcdserverpb.Auth/UserList                /v3/auth/user/list
      etcdserverpb.Auth/UserDelete              /v3/auth/user/delete
      etcdserverpb.Auth/UserChangePassword      /v3/auth/user/changepw
      etcdserverpb.Auth/UserGrantRole           /v3/auth/user/grant
      etcdserverpb.Auth/UserRevokeRole          /v3/auth/user/revoke
      etcdserverpb.Auth/RoleAdd                 /v3/auth/role/add
      etcdserverpb.Auth/RoleGet                 /v3/auth/role/get
      etcdserverpb.Auth/RoleList                /v3/auth/role/list
      etcdserverpb.Auth/RoleDelete              /v3/auth/role/delete
      etcdserverpb.Auth/RoleGrantPermission     /v3/auth/role/grant
      etcdserverpb.Auth/RoleRevokePermission    /v3/auth/role/revoke
      v3lockpb.Lock/Lock                        /v3/lock/lock
      v3lockpb.Lock/Unlock                      /v3/lock/unlock
      v3electionpb.Election/Campaign            /v3/election/campaign
      v3electionpb.Election/Proclaim            /v3/election/proclaim
      v3electionpb.Election/Leader              /v3/election/leader
      v3electionpb.Election/Observe             /v3/election/observe
      v3electionpb.Election/Resign              /v3/election/resign
      inspectpb.Keyspace/Usage                  /v3/inspect/usage
      inspectpb.Keyspace/Search                 /v3/inspect/search
      inspectpb.Keyspace/Versions               /v3/inspect/versions
      inspectpb.Keyspace/Changes                /v3/inspect/changes
      inspectpb.Keyspace/Differences            /v3/inspect/differences
      inspectpb.Keyspace/Times                  /v3/inspect/times
      inspectpb.Keyspace/Access                 /v3/inspect/access
      inspectpb.Activity/Top                    /v3/inspect/top
      inspectpb.Coordination/Watchers           /v3/inspect/watchers
      inspectpb.Coordination/Leases             /v3/inspect/leases
      inspectpb.Coordination/Locks              /v3/inspect/locks
      inspectpb.Diagnosis/Report                /v3/inspect/report
      inspectpb.Diagnosis/Timeline              /v3/inspect/timeline
      inspectpb.Diagnosis/Backups               /v3/inspect/backups
      """;

  /// Loaded at the first request, because descriptors are slow to build and most servers never need them.
  private static final class Table {
    static final Map<String, Route> BY_PATH = Map.copyOf(read());

    private static Map<String, Route> read() {
      Map<String, Route> all = new HashMap<>();
      for (String line : PATHS.lines().toList()) {
        List<String> words = List.of(line.split(" +"));
        MethodDescriptor method = method(words.getFirst());
        Route route = new Route(words.getFirst(), method.getInputType(), method.getOutputType());
        words.stream().skip(1).forEach(path -> all.put(path, route));
      }
      return all;
    }

    private static MethodDescriptor method(String fullName) {
      String service = fullName.substring(fullName.indexOf('.') + 1, fullName.indexOf('/'));
      for (FileDescriptor file :
          List.of(
              RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor(),
              KeyspaceProto.getDescriptor(), ActivityProto.getDescriptor(), CoordinationProto.getDescriptor(),
              DiagnosisProto.getDescriptor())) {
        ServiceDescriptor found = file.findServiceByName(service);
        if (found != null) {
          return Objects.requireNonNull(found.findMethodByName(fullName.substring(fullName.indexOf('/') + 1)));
        }
      }
      throw new IllegalStateException("no such service: " + fullName);
    }
  }

  static Map<String, Route> byPath() {
    return Table.BY_PATH;
  }
}
