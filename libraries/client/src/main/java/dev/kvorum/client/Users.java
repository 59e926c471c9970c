package dev.kvorum.client;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.Request.Effect;
import java.util.ArrayList;
import java.util.List;

/// Manages users, roles and authentication. Once authentication is enabled, these methods need the role root.
public final class Users {
  private static final String SERVICE = "etcdserverpb.Auth/";

  private final Requests requests;

  Users(Requests requests) {
    this.requests = requests;
  }

  /// Enables authentication. A user root with the role root must exist.
  public void enableAuth() {
    write("AuthEnable");
  }

  public void disableAuth() {
    write("AuthDisable");
  }

  public boolean isAuthEnabled() {
    return requests.await(
        Request.of(
            Effect.READ, SERVICE + "AuthStatus", new byte[0], in -> in.findNumber(Pb.AuthStatusResponse.ENABLED) != 0));
  }

  public void add(String user, String password) {
    write("UserAdd", user, password);
  }

  /// Adds a user that authenticates with the common name of a client certificate.
  public void addWithoutPassword(String user) {
    ProtoWriter out = new ProtoWriter(32);
    out.text(Pb.AuthUserAddRequest.NAME, user);
    int options = out.open(Pb.AuthUserAddRequest.OPTIONS);
    out.flag(Pb.UserAddOptions.NO_PASSWORD, true);
    out.close(options);
    write("UserAdd", out);
  }

  public void delete(String user) {
    write("UserDelete", user);
  }

  public void changePassword(String user, String password) {
    write("UserChangePassword", user, password);
  }

  public List<String> list() {
    return texts("UserList", Pb.AuthUserListResponse.USERS);
  }

  /// The roles of a user.
  public List<String> rolesOf(String user) {
    return texts("UserGet", Pb.AuthUserGetResponse.ROLES, user);
  }

  public void grantRole(String user, String role) {
    write("UserGrantRole", user, role);
  }

  public void revokeRole(String user, String role) {
    write("UserRevokeRole", user, role);
  }

  public void addRole(String role) {
    write("RoleAdd", role);
  }

  public void deleteRole(String role) {
    write("RoleDelete", role);
  }

  public List<String> roles() {
    return texts("RoleList", Pb.AuthRoleListResponse.ROLES);
  }

  public List<Permission> permissionsOf(String role) {
    return requests.await(
        Request.of(Effect.READ, SERVICE + "RoleGet", message(role).toByteArray(), Users::permissions));
  }

  public void grant(String role, Permission permission) {
    ProtoWriter out = message(role);
    int open = out.open(Pb.AuthRoleGrantPermissionRequest.PERM);
    out.number(Pb.Permission.PERM_TYPE, permission.access().ordinal());
    out.bytes(Pb.Permission.KEY, permission.range().key().array());
    out.bytes(Pb.Permission.RANGE_END, permission.range().end().array());
    out.close(open);
    write("RoleGrantPermission", out);
  }

  /// Takes back what was granted for exactly this range.
  public void revoke(String role, KeyRange range) {
    ProtoWriter out = message(role);
    out.bytes(Pb.AuthRoleRevokePermissionRequest.KEY, range.key().array());
    out.bytes(Pb.AuthRoleRevokePermissionRequest.RANGE_END, range.end().array());
    write("RoleRevokePermission", out);
  }

  private static ProtoWriter message(String... texts) {
    ProtoWriter out = new ProtoWriter(64);
    for (int i = 0; i < texts.length; i++) {
      out.text(1 + i, texts[i]);
    }
    return out;
  }

  private void write(String method, String... texts) {
    write(method, message(texts));
  }

  private void write(String method, ProtoWriter message) {
    requests.await(Request.of(Effect.ONCE, SERVICE + method, message.toByteArray(), in -> true));
  }

  /// Answers that are lists of names.
  private List<String> texts(String method, int field, String... texts) {
    return requests.await(
        Request.of(
            Effect.READ,
            SERVICE + method,
            message(texts).toByteArray(),
            in -> {
              List<String> found = new ArrayList<>();
              while (in.find(field)) {
                found.add(in.text());
              }
              return List.copyOf(found);
            }));
  }

  private static List<Permission> permissions(ProtoReader in) throws WireFormatException {
    List<Permission> permissions = new ArrayList<>();
    while (in.find(Pb.AuthRoleGetResponse.PERM)) {
      permissions.add(permission(in.message()));
    }
    return List.copyOf(permissions);
  }

  private static Permission permission(ProtoReader in) throws WireFormatException {
    long access = 0;
    Bytes key = Bytes.EMPTY;
    Bytes end = Bytes.EMPTY;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.Permission.PERM_TYPE -> access = in.number();
        case Pb.Permission.KEY -> key = Bytes.wrap(in.bytes());
        case Pb.Permission.RANGE_END -> end = Bytes.wrap(in.bytes());
        default -> in.skip();
      }
    }
    if (access < 0 || access >= Permission.Access.values().length) {
      throw new WireFormatException("a permission of unknown kind " + access);
    }
    return new Permission(Permission.Access.values()[(int) access], new KeyRange(key, end));
  }
}
