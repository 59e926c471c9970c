package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ToolException;

/// Detects that a [Watcher] resumes in a restored cluster, where it would skip changes.
final class RestoreCheck {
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
    long id = header.number(Pb.ResponseHeader.CLUSTER_ID);
    if (clusterId == 0) {
      clusterId = id;
    }
    return id != 0 && id != clusterId
        || header.number(Pb.ResponseHeader.REVISION) < seenRevision && clusterRevision() < seenRevision;
  }

  /// By a linearizable read, because the watch's member may only lag.
  private long clusterRevision() throws WireFormatException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.RangeRequest.KEY, range.key().length == 0 ? new byte[1] : range.key());
    request.flag(Pb.RangeRequest.COUNT_ONLY, true);
    try {
      return session.askWithin(Recipe.PATIENCE, "KV/Range", request).header().number(Pb.ResponseHeader.REVISION);
    } catch (ToolException e) {
      return Long.MAX_VALUE; // a failed read proves nothing, and must not end the watch
    }
  }
}
