package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthRoleGetRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleListRequest;
import dev.kvorum.api.etcdserverpb.AuthStatusRequest;
import dev.kvorum.api.etcdserverpb.AuthStatusResponse;
import dev.kvorum.api.etcdserverpb.AuthUserGetRequest;
import dev.kvorum.api.etcdserverpb.AuthUserListRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseStatus;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.sim.Finding;
import io.grpc.Channel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// All that a member tells root about its state at one moment. Each map is from a name to a description.
record ServedState(
    long revision,
    long compactRevision,
    int hash,
    Map<String, String> keys,
    Map<String, String> leases,
    Map<String, String> auth) {
  /// Shorter TTLs count as equal. A member raises each TTL to 1.5 election timeouts when it starts, and restored
  /// members get a long election timeout, so that no lease expires before it is read.
  static final long SHORT_TTL_SECONDS = 30;

  /// The state must not change meanwhile.
  static ServedState read(Channel member) {
    HashKVResponse hash = MaintenanceGrpc.newBlockingStub(member).hashKV(HashKVRequest.getDefaultInstance());
    long revision = hash.getHeader().getRevision();
    return new ServedState(
        revision, hash.getCompactRevision(), hash.getHash(), readKeys(member), readLeases(member), readAuth(member));
  }

  private static Map<String, String> readKeys(Channel member) {
    ByteString zero = ByteString.copyFromUtf8("\0");
    RangeRequest all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
    Map<String, String> keys = new TreeMap<>();
    for (KeyValue key : KVGrpc.newBlockingStub(member).range(all).getKvsList()) {
      CRC32C crc = new CRC32C();
      crc.update(key.getValue().asReadOnlyByteBuffer());
      keys.put(
          "key " + key.getKey().toStringUtf8(),
          "CRC %x, created %d, modified %d, version %d, lease %d"
              .formatted(
                  crc.getValue(), key.getCreateRevision(), key.getModRevision(), key.getVersion(), key.getLease()));
    }
    return keys;
  }

  private static Map<String, String> readLeases(Channel member) {
    var stub = LeaseGrpc.newBlockingStub(member);
    Map<String, String> leases = new TreeMap<>();
    for (LeaseStatus listed : stub.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      var lease = stub.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(listed.getID()).setKeys(true).build());
      String ttl = lease.getGrantedTTL() <= SHORT_TTL_SECONDS ? "short TTL" : "TTL " + lease.getGrantedTTL();
      List<String> keys = lease.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList();
      leases.put("lease " + listed.getID(), ttl + ", keys " + keys);
    }
    return leases;
  }

  private static Map<String, String> readAuth(Channel member) {
    var stub = AuthGrpc.newBlockingStub(member);
    Map<String, String> auth = new TreeMap<>();
    AuthStatusResponse status = stub.authStatus(AuthStatusRequest.getDefaultInstance());
    auth.put("authentication", "enabled " + status.getEnabled() + ", revision " + status.getAuthRevision());
    for (String name : stub.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      var user = stub.userGet(AuthUserGetRequest.newBuilder().setName(name).build());
      auth.put("user " + name, user.getRolesList().toString());
    }
    for (String name : stub.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      var role = stub.roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build());
      auth.put("role " + name, role.getPermList().toString());
    }
    return auth;
  }

  boolean hasShortLease() {
    return leases.values().stream().anyMatch(lease -> lease.startsWith("short"));
  }

  boolean hasLeasedKey() {
    return leases.values().stream().anyMatch(lease -> !lease.endsWith("[]"));
  }

  /// @param source where `actual` comes from
  void requireEqual(ServedState actual, String source) {
    requireEqualContent(actual, source);
    requireSame(history(), actual.history(), source);
  }

  /// The same without the revision and HashKV, which `--bump-revision` changes.
  void requireEqualContent(ServedState actual, String source) {
    requireSame(keys, actual.keys, source);
    requireSame(leases, actual.leases, source);
    requireSame(auth, actual.auth, source);
  }

  private Map<String, Number> history() {
    return Map.of("revision", revision, "compact revision", compactRevision, "HashKV", hash);
  }

  private void requireSame(Map<String, ?> expected, Map<String, ?> actual, String source) {
    for (String name : Stream.concat(expected.keySet().stream(), actual.keySet().stream()).toList()) {
      if (!Objects.equals(expected.get(name), actual.get(name))) {
        throw new Finding.Found(
            "a restore has the cluster's state",
            "%s at revision %d: the cluster had %s, but %s has %s"
                .formatted(name, revision, expected.get(name), source, actual.get(name)));
      }
    }
  }
}
