package dev.kvorum.server.peer;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// How a member keeps its links.
///
/// @param advertisedUrls where others reach this member
/// @param dialNanos etcd's is a second more than an election takes
/// @param readNanos `--raft-read-timeout`: how long another member may be silent
/// @param writeNanos `--raft-write-timeout`: how long it may take nothing
public record LinkSettings(
    List<String> advertisedUrls, long dialNanos, long readNanos, long writeNanos, Dialling dialling) {
  public LinkSettings {
    advertisedUrls = List.copyOf(advertisedUrls);
  }

  /// With etcd's defaults, and without TLS.
  public static LinkSettings of(List<String> advertisedUrls) {
    return new LinkSettings(
        advertisedUrls, TimeUnit.SECONDS.toNanos(2), TimeUnit.SECONDS.toNanos(5), TimeUnit.SECONDS.toNanos(5),
        Dialling.PLAIN);
  }

  PeerClient.Deadlines deadlines() {
    return new PeerClient.Deadlines(dialNanos, writeNanos, readNanos);
  }
}
