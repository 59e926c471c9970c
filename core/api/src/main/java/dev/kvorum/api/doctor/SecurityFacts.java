package dev.kvorum.api.doctor;

import java.util.List;

/// The state of a member's TLS files and identity file.
///
/// @param identitiesHash equal for files with the same issuers and mappings; 0 without `--auth-identity-file`
public record SecurityFacts(List<FailedReload> failedReloads, int identitiesHash) {
  public static final SecurityFacts NONE = new SecurityFacts(List.of(), 0);

  /// The setting under which the keys of all issuers are reported.
  public static final String ISSUER_KEYS = "issuer-keys";

  /// A setting whose changed files cannot be used, so that the member keeps their earlier content.
  ///
  /// @param setting the flag, without its dashes
  /// @param error empty if it is secret
  public record FailedReload(String setting, String error) {}
}
