package dev.kvorum.member.access;

import dev.kvorum.state.auth.Identity;
import org.jspecify.annotations.Nullable;

/// Self-contained tokens (JWT), which members need not store. Any thread.
public interface SignedTokens {
  /// @throws dev.kvorum.api.EtcdException when there is only a key to verify with
  String sign(Identity who);

  /// Null when the token is malformed, forged or expired.
  @Nullable Identity verify(String token);

  /// Whether the token has the claims of etcd's tokens. Nothing is verified.
  default boolean hasOwnClaims(String token) {
    return true;
  }
}
