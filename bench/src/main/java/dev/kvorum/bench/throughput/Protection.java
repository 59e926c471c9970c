package dev.kvorum.bench.throughput;

import com.google.protobuf.ByteString;
import dev.kvorum.api.authpb.Permission;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.util.List;

/// How the servers are protected from their clients.
///
/// @param tls with a certificate that each makes itself (`--auto-tls`), which the clients take as it is
/// @param tokens each call is that of a user whose role may read and write all keys
record Protection(boolean tls, boolean tokens) {
  private static final String ROOT = "root";
  private static final String USER = "bench";

  /// Starts a protected server for the first time.
  ///
  /// @return the result of [MeasuredCluster#start]
  double start(MeasuredCluster server) {
    if (tls) {
      server.leader().useClientTls().addFlags("--auto-tls");
    }
    double seconds = server.start();
    if (tokens) {
      addUsers(AuthGrpc.newBlockingStub(server.leader().channel()).withDeadlineAfter(Await.LONG));
    }
    logIn(server.leader());
    return seconds;
  }

  /// A token is valid until the server stops.
  void logIn(Node server) {
    if (tokens) {
      server.logIn(USER, USER);
    }
  }

  private static void addUsers(AuthGrpc.AuthBlockingStub auth) {
    ByteString zero = ByteString.copyFrom(new byte[1]); // from the first key on, without an end
    Permission all =
        Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(zero).setRangeEnd(zero).build();
    for (String name : List.of(ROOT, USER)) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(USER).setPerm(all).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }
}
