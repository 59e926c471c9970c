package dev.kvorum.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.authpb.Permission;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateResponse;
import dev.kvorum.rig.TrustAll;
import java.io.IOException;
import java.util.List;

/// How the servers are protected from their clients.
///
/// @param tls with a certificate that each makes itself (`--auto-tls`), which the clients take as it is
/// @param tokens each call is that of a user whose role may read and write all keys
record Protection(boolean tls, boolean tokens) {
  static final Protection NONE = new Protection(false, false);

  private static final String ROOT = "root";
  private static final String USER = "bench";

  /// @param list of `tls` and `tokens`
  static Protection parse(String list) {
    List<String> words = list.isEmpty() ? List.of() : List.of(list.split(","));
    if (!List.of("tls", "tokens").containsAll(words)) {
      throw new IllegalArgumentException("--with takes tls, tokens or both, not " + list);
    }
    return new Protection(words.contains("tls"), words.contains("tokens"));
  }

  /// Where clients connect to a server that has started. The first time it gets its users; a token is good until it
  /// stops.
  Endpoint endpoint(int port, boolean isFirst) throws IOException {
    Endpoint open = new Endpoint(port, tls ? TrustAll.context() : null, "");
    if (!tokens) {
      return open;
    }
    try (LoadLoop loop = new LoadLoop(open)) {
      Http2Connection connection = loop.connect();
      if (isFirst) {
        addUsers(loop, connection);
      }
      AuthenticateRequest login = AuthenticateRequest.newBuilder().setName(USER).setPassword(USER).build();
      byte[] answer = call(loop, connection, "Authenticate", login);
      return new Endpoint(port, open.tls(), AuthenticateResponse.parseFrom(answer).getToken());
    }
  }

  private static void addUsers(LoadLoop loop, Http2Connection connection) throws IOException {
    ByteString zero = ByteString.copyFrom(new byte[1]); // from the first key on, without an end
    Permission all =
        Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(zero).setRangeEnd(zero).build();
    for (String name : List.of(ROOT, USER)) {
      call(loop, connection, "UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      call(loop, connection, "RoleAdd", AuthRoleAddRequest.newBuilder().setName(name).build());
      AuthUserGrantRoleRequest grant = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build();
      call(loop, connection, "UserGrantRole", grant);
    }
    call(
        loop,
        connection,
        "RoleGrantPermission",
        AuthRoleGrantPermissionRequest.newBuilder().setName(USER).setPerm(all).build());
    call(loop, connection, "AuthEnable", AuthEnableRequest.getDefaultInstance());
  }

  private static byte[] call(LoadLoop loop, Http2Connection connection, String method, MessageLite request)
      throws IOException {
    return loop.call(connection, "/etcdserverpb.Auth/" + method, request.toByteArray());
  }
}
