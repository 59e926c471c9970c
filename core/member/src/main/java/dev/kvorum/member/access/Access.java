package dev.kvorum.member.access;

import dev.kvorum.api.EtcdError;
import dev.kvorum.state.auth.PermissionCheck;
import org.jspecify.annotations.Nullable;

/// The callers that may use a method while authentication is enabled.
public enum Access {
  /// Any caller. Credentials are not checked.
  ANYBODY,
  /// Any authenticated user.
  SIGNED_IN,
  /// Depends on the keys, users or roles in the request. The code that executes the request checks the permissions.
  BY_CONTENT,
  /// Users with the role `root`.
  ROOT;

  /// Returns null if the caller is allowed.
  @Nullable EtcdError refusal(PermissionCheck who) {
    return switch (this) {
      case ANYBODY, BY_CONTENT -> null;
      case SIGNED_IN -> who.signedIn();
      case ROOT -> who.ruling();
    };
  }
}
