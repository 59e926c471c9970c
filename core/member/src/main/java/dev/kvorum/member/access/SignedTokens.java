package dev.kvorum.member.access;

import dev.kvorum.state.auth.Identity;
import org.jspecify.annotations.Nullable;

/// Tokens that say themselves for whom they are, so that no member has to remember them (JWT). Any thread.
public interface SignedTokens {
  /// @throws dev.kvorum.api.EtcdException when there is only a key to verify with
  String sign(Identity who);

  /// Null when the token is none, forged or expired.
  @Nullable Identity verify(String token);
}
