package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import org.jspecify.annotations.Nullable;

/// One thing that is observed on both twins.
///
/// @param library null for a process, and for what sums up the applications of all libraries
/// @param member the member's number, [#ALL_MEMBERS] for an application that has all endpoints, or [#PROXY]
record Activity(@Nullable Library library, int member, Kind kind) {
  static final int ALL_MEMBERS = -1;
  static final int PROXY = FaultyCluster.MEMBERS;

  enum Kind {
    PUT,
    GET,
    WATCH,
    LEASE,
    HELD_LOCK,
    AWAITED_LOCK,
    PROCESS,
    CROWD_REQUEST,
    CROWD_WATCH
  }

  /// Whether it runs at one member that its library has picked. That can be another member on each twin, so it is
  /// compared with the worst.
  boolean isStreamAtAnyMember() {
    return member == ALL_MEMBERS && kind != Kind.PUT && kind != Kind.GET;
  }

  /// Such as `jetcd@m1` or `go@all`.
  String owner() {
    String endpoint = member == ALL_MEMBERS ? "all" : member == PROXY ? "proxy" : "m" + member;
    return library == null ? endpoint : word(library) + "@" + endpoint;
  }

  @Override
  public String toString() {
    return owner() + " " + word(kind);
  }
}
