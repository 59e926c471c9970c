package dev.kvorum.server.peer;

import java.io.IOException;

/// What a member meant by its answer to a posted message or database.
enum PostOutcome {
  TAKEN,
  REFUSED,

  /// This member is no longer one of the cluster.
  REMOVED;

  /// The status alone does not say so: etcd has the same for what went to the wrong member, and proxies for what they
  /// let nobody do.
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

  /// What a member that asks for another cluster or version means by its refusal.
  static String precondition(String text) {
    return switch (text) {
      case PeerHeaders.INCOMPATIBLE_VERSION, PeerHeaders.CLUSTER_ID_MISMATCH -> text;
      default -> "unhandled error \"" + text + "\" when precondition failed";
    };
  }
}
