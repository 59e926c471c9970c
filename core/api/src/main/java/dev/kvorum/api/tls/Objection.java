package dev.kvorum.api.tls;

/// Why a chain is not valid.
///
/// @param text in Go's words
record Objection(RefusedCertificate.Reason reason, String text) {
  Objection(String text) {
    this(RefusedCertificate.Reason.OTHER, text);
  }
}
