package dev.kvorum.state.request;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeyRange;
import org.jspecify.annotations.Nullable;

/// What a log entry asks about users, roles and permissions.
public sealed interface AuthRequest extends Request {

  /// Changes users or roles, or switches authentication on or off.
  sealed interface Change extends AuthRequest {}

  /// A read-only request.
  sealed interface Question extends AuthRequest {}

  record Enable() implements Change {}

  record Disable() implements Change {}

  record Status() implements Question {}

  /// @param password empty in a proposal: it was checked before
  /// @param simpleToken the random part of the token, drawn by the proposer so that all members assign the same
  record Authenticate(String name, String password, String simpleToken) implements AuthRequest {
    /// Omits the secrets, which must not be logged.
    @Override
    public String toString() {
      return "Authenticate[name=" + name + "]";
    }
  }

  /// @param password empty in a proposal
  /// @param options null when the request had none
  /// @param hashedPassword base64 of the bcrypt hash the proposer made
  record UserAdd(String name, String password, @Nullable Options options, String hashedPassword)
      implements Change {
    public record Options(boolean noPassword) {}

    /// Whether this user is never to sign in with a password, but by certificate.
    public boolean noPassword() {
      return options != null && options.noPassword();
    }

    /// Omits the secrets, which must not be logged.
    @Override
    public String toString() {
      return "UserAdd[name=" + name + "]";
    }
  }

  record UserDelete(String name) implements Change {}

  record UserGet(String name) implements Question {}

  /// @param password empty in a proposal
  record UserChangePassword(String name, String password, String hashedPassword) implements Change {
    /// Omits the secrets, which must not be logged.
    @Override
    public String toString() {
      return "UserChangePassword[name=" + name + "]";
    }
  }

  record UserGrantRole(String user, String role) implements Change {}

  record UserRevokeRole(String name, String role) implements Change {}

  record UserList() implements Question {}

  record RoleList() implements Question {}

  record RoleAdd(String name) implements Change {}

  record RoleDelete(String role) implements Change {}

  record RoleGet(String role) implements Question {}

  /// @param permission null when the request brought none, which is refused
  record RoleGrantPermission(String name, @Nullable Permission permission) implements Change {}

  record RoleRevokePermission(String role, Bytes key, Bytes rangeEnd) implements Change {}

  /// @param type etcd's number: 0 read, 1 write, 2 both
  /// @param rangeEnd as in [Request.Range]
  record Permission(int type, Bytes key, Bytes rangeEnd) {
    public static final int READ = 0;
    public static final int WRITE = 1;
    public static final int READ_WRITE = 2;

    public KeyRange keys() {
      return KeyRange.decode(key, rangeEnd);
    }
  }
}
