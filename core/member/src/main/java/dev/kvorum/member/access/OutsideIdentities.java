package dev.kvorum.member.access;

import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The names that other systems vouch for, as `--auth-identity-file` maps them to users. Any thread; never blocks.
public interface OutsideIdentities {
  /// Null unless there is exactly one URI, as SPIFFE requires, and it is mapped.
  @Nullable OutsideIdentity ofCertificate(List<String> uris);

  /// Null unless the token has been verified before, and is still valid.
  @Nullable OutsideIdentity ofVerifiedToken(String token);

  /// Verifies a token on another thread.
  ///
  /// @param whenComputed runs once that thread is free again. The reply can still wait for the issuer's keys
  /// @param reply is refused with `Unauthenticated` and the reason for the log, or with `Unavailable` if the issuer's
  ///     keys cannot be had
  void verify(String token, Runnable whenComputed, Reply<OutsideIdentity> reply);
}
