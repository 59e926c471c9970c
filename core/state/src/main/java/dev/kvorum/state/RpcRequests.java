package dev.kvorum.state;

import com.google.protobuf.ByteString;
import dev.kvorum.api.authpb.Permission;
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
import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.AuthRequest;

/// Converts the generated messages about users and roles to requests.
public final class RpcRequests {
  private RpcRequests() {}

  public static AuthRequest.UserAdd of(AuthUserAddRequest in) {
    var options = in.hasOptions() ? new AuthRequest.UserAdd.Options(in.getOptions().getNoPassword()) : null;
    return new AuthRequest.UserAdd(in.getName(), in.getPassword(), options, in.getHashedPassword());
  }

  public static AuthRequest.UserDelete of(AuthUserDeleteRequest in) {
    return new AuthRequest.UserDelete(in.getName());
  }

  public static AuthRequest.UserGet of(AuthUserGetRequest in) {
    return new AuthRequest.UserGet(in.getName());
  }

  public static AuthRequest.UserChangePassword of(AuthUserChangePasswordRequest in) {
    return new AuthRequest.UserChangePassword(in.getName(), in.getPassword(), in.getHashedPassword());
  }

  public static AuthRequest.UserGrantRole of(AuthUserGrantRoleRequest in) {
    return new AuthRequest.UserGrantRole(in.getUser(), in.getRole());
  }

  public static AuthRequest.UserRevokeRole of(AuthUserRevokeRoleRequest in) {
    return new AuthRequest.UserRevokeRole(in.getName(), in.getRole());
  }

  public static AuthRequest.RoleAdd of(AuthRoleAddRequest in) {
    return new AuthRequest.RoleAdd(in.getName());
  }

  public static AuthRequest.RoleDelete of(AuthRoleDeleteRequest in) {
    return new AuthRequest.RoleDelete(in.getRole());
  }

  public static AuthRequest.RoleGet of(AuthRoleGetRequest in) {
    return new AuthRequest.RoleGet(in.getRole());
  }

  public static AuthRequest.RoleGrantPermission of(AuthRoleGrantPermissionRequest in) {
    return new AuthRequest.RoleGrantPermission(in.getName(), in.hasPerm() ? permission(in.getPerm()) : null);
  }

  private static AuthRequest.Permission permission(Permission in) {
    return new AuthRequest.Permission(in.getPermTypeValue(), bytes(in.getKey()), bytes(in.getRangeEnd()));
  }

  public static AuthRequest.RoleRevokePermission of(AuthRoleRevokePermissionRequest in) {
    return new AuthRequest.RoleRevokePermission(in.getRole(), bytes(in.getKey()), bytes(in.getRangeEnd()));
  }

  private static Bytes bytes(ByteString in) {
    return Bytes.wrap(in.toByteArray());
  }
}
