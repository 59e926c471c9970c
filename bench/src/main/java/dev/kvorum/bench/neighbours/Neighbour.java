package dev.kvorum.bench.neighbours;

import dev.kvorum.testing.Arguments;

/// The rows of `bench/run neighbours`, in the default order. `interop/go/cmd/neighbours` has the clients.
enum Neighbour {
  NONE("replay"),
  PUTS("plain"),
  LISTS("plain"),
  SORTS("plain"),
  VALUE_SORTS("plain"),
  TXNS("plain"),
  COMPARES("plain"),
  WATCHERS("plain"),
  HISTORY("replay"),
  LEASES("plain"),
  DELETIONS("plain"),
  CONNECTIONS("address"),
  CERTIFICATE("certificate"),
  LOGINS("password"),
  /// Comes last, because it leaves a large database file.
  LARGE("plain");

  private final String quietKind;

  Neighbour(String quietKind) {
    this.quietKind = quietKind;
  }

  String word() {
    return Arguments.word(this);
  }

  /// The kind of the quiet client in this row.
  String quietKind() {
    return quietKind;
  }

  /// The row whose quiet client, run alone, gives the baseline. TLS and authentication have their own costs.
  Neighbour baseline() {
    return this == CERTIFICATE || this == LOGINS ? this : NONE;
  }
}
