package dev.kvorum.ctl;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ToolException;

/// Detects that a [Watcher] resumes in a restored cluster, where it would skip changes.
final class RestoreCheck {
  private static final int HEADER_CLUSTER_ID = 1;
  private static final int HEADER_REVISION = 3;

  private final Session session;
  private final KeyRange range;
  private long clusterId;
  private long seenRevision;

  RestoreCheck(Session session, KeyRange range) {
    this.session = session;
    this.range = range;
  }

  /// The watch has seen the cluster at `revision`.
  void reached(long revision) {
    seenRevision = Math.max(seenRevision, revision);
  }

  /// @param header of the response that confirms the watch
  boolean isRestored(Message header) throws WireFormatException, InterruptedException {
    long id = header.number(HEADER_CLUSTER_ID);
    if (clusterId == 0) {
      clusterId = id;
    }
    return id != 0 && id != clusterId
        || header.number(HEADER_REVISION) < seenRevision && clusterRevision() < seenRevision;
  }

  /// By a linearizable read, because the watch's member may only lag.
  private long clusterRevision() throws WireFormatException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(1, range.key().length == 0 ? new byte[1] : range.key());
    request.flag(9, true); // count only
    try {
      return session.askWithin(Recipe.PATIENCE, "KV/Range", request).message(1).number(HEADER_REVISION);
    } catch (ToolException e) {
      return Long.MAX_VALUE; // a failed read proves nothing, and must not end the watch
    }
  }
}
