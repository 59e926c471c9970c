package dev.kvorum.member.request;

import dev.kvorum.state.auth.AuthStore;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;
import org.jspecify.annotations.Nullable;

/// An authenticated user.
///
/// @param user empty for an anonymous caller
/// @param signedAt the auth revision in the user's JWT, which a later revision invalidates; 0 for a simple token or a
///     certificate
/// @param outside what was mapped to the user; null for etcd's own ways to log in
public record Login(String user, long signedAt, @Nullable OutsideIdentity outside) {
  public static final Login NOBODY = new Login("", 0);

  /// A member itself, which may do everything.
  public static final Login MEMBER = new Login(AuthStore.ROOT, 0);

  public Login(String user, long signedAt) {
    this(user, signedAt, null);
  }

  public Login(OutsideIdentity outside) {
    this(outside.user(), 0, outside);
  }

  /// The identity of this login under the users and roles of `view`.
  public Identity in(AuthView view) {
    if (user.isEmpty() || !view.isEnabled() || (outside != null && outside.objection(view) != null)) {
      return Identity.NOBODY;
    }
    return signedAt == 0 ? view.identity(user) : new Identity(user, signedAt);
  }
}
