package dev.kvorum.member.auth;

import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.User;
import dev.kvorum.state.request.AuthRequest;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs changes of users and roles with etcd's messages. It never logs passwords or their hashes.
public final class AuthLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuthLog.class);

  private AuthLog() {}

  /// @param change that was applied
  /// @param now the resulting users and roles
  public static void tell(AuthRequest.Change change, AuthView now) {
    LoggingEventBuilder line = LOG.atInfo();
    switch (change) {
      case AuthRequest.Enable ignored -> line.log("enabled authentication");
      case AuthRequest.Disable ignored -> line.log("disabled authentication");
      case AuthRequest.UserAdd add -> line.addKeyValue("user-name", add.name()).log("added a user");
      case AuthRequest.UserDelete delete -> line.addKeyValue("user-name", delete.name()).log("deleted a user");
      case AuthRequest.UserChangePassword password ->
          user(line, password.name(), now).log("changed a password of a user");
      case AuthRequest.UserGrantRole grant ->
          user(line, grant.user(), now).addKeyValue("added-role-name", grant.role()).log("granted a role to a user");
      case AuthRequest.UserRevokeRole revoke ->
          user(line, revoke.name(), now)
              .addKeyValue("revoked-role-name", revoke.role())
              .log("revoked a role from a user");
      case AuthRequest.RoleAdd add -> line.addKeyValue("role-name", add.name()).log("created a role");
      case AuthRequest.RoleDelete delete -> line.addKeyValue("role-name", delete.role()).log("deleted a role");
      case AuthRequest.RoleGrantPermission grant -> tell(line, grant);
      case AuthRequest.RoleRevokePermission revoke ->
          line.addKeyValue("role-name", revoke.role())
              .addKeyValue("key", revoke.key().toUtf8())
              .addKeyValue("range-end", revoke.rangeEnd().toUtf8())
              .log("revoked a permission on range");
    }
  }

  private static LoggingEventBuilder user(LoggingEventBuilder line, String name, AuthView now) {
    User user = now.user(name);
    return line.addKeyValue("user-name", name).addKeyValue("user-roles", user == null ? List.of() : user.roles());
  }

  private static void tell(LoggingEventBuilder line, AuthRequest.RoleGrantPermission grant) {
    AuthRequest.Permission permission = grant.permission();
    if (permission != null) {
      line.addKeyValue("user-name", grant.name()) // etcd logs the role under this key
          .addKeyValue("permission-name", nameOf(permission.type()))
          .addKeyValue("key", permission.key().toUtf8())
          .addKeyValue("range-end", permission.rangeEnd().toUtf8())
          .log("granted/updated a permission to a user");
    }
  }

  private static String nameOf(int type) {
    return switch (type) {
      case AuthRequest.Permission.READ -> "READ";
      case AuthRequest.Permission.WRITE -> "WRITE";
      case AuthRequest.Permission.READ_WRITE -> "READWRITE";
      default -> "";
    };
  }
}
