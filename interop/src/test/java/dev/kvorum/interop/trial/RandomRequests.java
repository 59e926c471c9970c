package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.authpb.Permission;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserDeleteRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.rig.Node;
import io.grpc.Channel;
import java.util.SplittableRandom;

/// Random changes of keys, leases, users and roles. They draw from few names, so the cluster refuses many of them
/// when it applies them. A replay of the log must refuse the same requests.
record RandomRequests(Node node, SplittableRandom random) {
  private static final int NAMES = 4;

  /// @throws io.grpc.StatusRuntimeException if the request is refused or fails
  void sendAny() {
    switch (random.nextInt(10)) {
      case 0 -> changeLease();
      case 1, 2 -> changeAuth();
      case 3 -> KVGrpc.newBlockingStub(Logins.logIn(node.anonymousChannel(), name("user"))).put(put());
      default -> changeKeys();
    }
  }

  private void changeKeys() {
    var stub = KVGrpc.newBlockingStub(root());
    switch (random.nextInt(8)) {
      case 0 -> stub.deleteRange(delete());
      case 1, 2 -> stub.txn(transaction());
      default -> stub.put(put());
    }
  }

  /// @return the revision that the request has made
  long makeRevision() {
    return KVGrpc.newBlockingStub(root()).put(put()).getHeader().getRevision();
  }

  private PutRequest put() {
    long lease = random.nextInt(3) == 0 ? leaseId() : 0;
    return PutRequest.newBuilder().setKey(key()).setValue(bytes(random.nextInt(64))).setLease(lease).build();
  }

  private DeleteRangeRequest delete() {
    ByteString prefix = key();
    return DeleteRangeRequest.newBuilder().setKey(prefix).setRangeEnd(endOf(prefix)).build();
  }

  private TxnRequest transaction() {
    return TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder().setKey(key()).setResult(Compare.CompareResult.LESS).setVersion(2))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put()))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put()))
        .addFailure(RequestOp.newBuilder().setRequestDeleteRange(delete()))
        .build();
  }

  private void changeLease() {
    var stub = LeaseGrpc.newBlockingStub(root());
    if (random.nextInt(4) == 0) {
      stub.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId()).build());
    } else {
      stub.leaseGrant(LeaseGrantRequest.newBuilder().setID(leaseId()).setTTL(random.nextLong(3_600, 7_200)).build());
    }
  }

  private void changeAuth() {
    var stub = AuthGrpc.newBlockingStub(root());
    String user = name("user");
    String role = name("role");
    switch (random.nextInt(15)) {
      case 0 -> stub.userDelete(AuthUserDeleteRequest.newBuilder().setName(user).build());
      case 1 -> stub.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
      case 2 -> stub.userRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
      case 3, 4, 5 -> stub.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(Logins.PASSWORD).build());
      case 6, 7, 8 -> stub.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
      case 9, 10, 11 -> stub.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
      default ->
          stub.roleGrantPermission(
              AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission()).build());
    }
  }

  private Permission permission() {
    ByteString key = ByteString.copyFromUtf8(name("app"));
    return Permission.newBuilder().setKey(key).setRangeEnd(endOf(key)).setPermTypeValue(random.nextInt(3)).build();
  }

  /// Keeps a few revisions before `revision`.
  void compact(long revision) {
    long oldest = Math.max(1, revision - random.nextInt(20));
    KVGrpc.newBlockingStub(root()).compact(CompactionRequest.newBuilder().setRevision(oldest).build());
  }

  /// Puts a key with a lease that expires in two seconds.
  void putExpiring() {
    long id = LeaseGrpc.newBlockingStub(root()).leaseGrant(LeaseGrantRequest.newBuilder().setTTL(2).build()).getID();
    ByteString key = ByteString.copyFromUtf8("expiring");
    KVGrpc.newBlockingStub(root()).put(PutRequest.newBuilder().setKey(key).setLease(id).build());
  }

  /// Puts a value that cannot be compressed.
  void putLarge(String name, int sizeBytes) {
    ByteString key = ByteString.copyFromUtf8(name);
    KVGrpc.newBlockingStub(root()).put(PutRequest.newBuilder().setKey(key).setValue(bytes(sizeBytes)).build());
  }

  private Channel root() {
    return Logins.withDeadline(node.channel());
  }

  private String name(String kind) {
    return kind + random.nextInt(NAMES);
  }

  private int leaseId() {
    return 1 + random.nextInt(2 * NAMES);
  }

  private ByteString key() {
    return ByteString.copyFromUtf8(name("app") + "/" + random.nextInt(30));
  }

  private static ByteString endOf(ByteString prefix) {
    return prefix.concat(ByteString.copyFromUtf8("~"));
  }

  private ByteString bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
