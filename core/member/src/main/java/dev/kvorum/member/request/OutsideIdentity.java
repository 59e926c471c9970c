package dev.kvorum.member.request;

import dev.kvorum.state.auth.AuthStore;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.User;
import org.jspecify.annotations.Nullable;

/// A name that another system vouches for, with the user that the operator has mapped it to.
///
/// @param name a certificate's URI, or a token's issuer and subject as `ISSUER#SUBJECT`
/// @param isByPrefix whether the mapping matches only the beginning of the name
/// @param endMillis when a token expires, since the Unix epoch; [Long#MAX_VALUE] for a certificate
public record OutsideIdentity(String name, String user, boolean isByPrefix, long endMillis) {
  /// Why this identity may not act as its user; null if it may.
  public @Nullable String objection(AuthView rights) {
    User mapped = rights.user(user);
    if (mapped == null) {
      return "it is mapped to the user " + user + ", which does not exist";
    }
    return isByPrefix && mapped.roles().contains(AuthStore.ROOT)
        ? "a prefix maps it to the user " + user + ", which has the role root"
        : null;
  }
}
