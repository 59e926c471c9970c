package dev.kvorum.server.peer;

import java.io.IOException;

/// The meaning of a peer's response to a posted message or database.
enum PostOutcome {
  TAKEN,
  REFUSED,

  /// This member is no longer one of the cluster.
  REMOVED;

  /// The status alone does not prove a removal: etcd also uses it for a message to the wrong member, and proxies use it
  /// for denied requests.
  private static final String REMOVAL = "removed member";

  static PostOutcome of(PeerAnswer answer) {
    return switch (answer.status()) {
      case 204 -> TAKEN;
      case 403 -> answer.text().contains(REMOVAL) ? REMOVED : REFUSED;
      default -> REFUSED;
    };
  }

  /// In etcd's words, for what was not taken.
  static IOException failure(PeerAnswer answer, PeerRequest request) {
    if (of(answer) == REMOVED) {
      return new IOException("the member has been permanently removed from the cluster");
    }
    return new IOException(
        switch (answer.status()) {
          case 412 -> precondition(answer.text());
          default ->
              "unexpected http status " + answer.status() + " while posting to \"" + request.member()
                  + request.path() + "\"";
        });
  }

  /// The error for a refusal because of a different cluster ID or version.
  static String precondition(String text) {
    return switch (text) {
      case PeerHeaders.INCOMPATIBLE_VERSION, PeerHeaders.CLUSTER_ID_MISMATCH -> text;
      default -> "unhandled error \"" + text + "\" when precondition failed";
    };
  }
}
