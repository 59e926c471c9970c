package dev.kvorum.member.call;

import dev.kvorum.state.auth.AuthStore;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;

/// As whom somebody has signed in.
///
/// @param user empty for nobody
/// @param signedAt the auth revision that his token was signed at, beyond which it does not count; 0 when he is
///     known by what this member looks up each time
public record Login(String user, long signedAt) {
  public static final Login NOBODY = new Login("", 0);

  /// A member itself, which may do everything.
  public static final Login MEMBER = new Login(AuthStore.ROOT, 0);

  /// Who that is by the users and roles of `view`.
  public Identity in(AuthView view) {
    if (user.isEmpty() || !view.isEnabled()) {
      return Identity.NOBODY;
    }
    return signedAt == 0 ? view.identity(user) : new Identity(user, signedAt);
  }
}
