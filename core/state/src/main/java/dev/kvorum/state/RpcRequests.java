package dev.kvorum.state;

import com.google.protobuf.ByteString;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.authpb.Permission;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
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
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;

/// A client's messages as requests, for callers that hold generated classes (the JSON gateway). Those that hold bytes
/// use [RequestCodec], which is faster.
public final class RpcRequests {
  private RpcRequests() {}

  public static Request.Range of(RangeRequest message) {
    return reading(() -> RequestCodec.decodeRange(message.toByteArray()));
  }

  public static Request.Put of(PutRequest message) {
    return reading(() -> RequestCodec.decodePut(message.toByteArray()));
  }

  public static Request.DeleteRange of(DeleteRangeRequest message) {
    return reading(() -> RequestCodec.decodeDeleteRange(message.toByteArray()));
  }

  public static Request.Txn of(TxnRequest message) {
    return reading(() -> RequestCodec.decodeTxn(message.toByteArray()));
  }

  public static Request.Compact of(CompactionRequest message) {
    return new Request.Compact(message.getRevision(), message.getPhysical());
  }

  /// @param id the id to grant: the client's, or one drawn for it when that is 0
  public static Request.LeaseGrant of(LeaseGrantRequest message, long id) {
    return new Request.LeaseGrant(message.getTTL(), id);
  }

  public static Request.LeaseRevoke of(LeaseRevokeRequest message) {
    return new Request.LeaseRevoke(message.getID());
  }

  public static Request.Alarm of(AlarmRequest message) {
    return GeneratedRequests.alarm(message);
  }

  // ---- Users and roles ----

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

  @FunctionalInterface
  private interface Reading<T> {
    T read() throws WireFormatException;
  }

  private static <T> T reading(Reading<T> reading) {
    try {
      return reading.read();
    } catch (WireFormatException e) {
      // Generated classes refuse nesting far below our own bound.
      throw Invariant.unreachable("what protobuf wrote cannot be read: " + e.getMessage());
    }
  }
}
