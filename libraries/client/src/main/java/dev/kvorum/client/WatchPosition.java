package dev.kvorum.client;

/// How far a watch has come, and in which cluster.
final class WatchPosition {
  private long nextRevision;
  /// The start revision of the present registration.
  private long registeredRevision;
  private long seenRevision;
  private long clusterId;

  /// @param startRevision 0 for the revision after the creation of the watch
  WatchPosition(long startRevision) {
    this.nextRevision = startRevision;
  }

  /// The first revision that is not reported yet; 0 until a watch without a start revision is created.
  long nextRevision() {
    return nextRevision;
  }

  /// A revision that the cluster is known to have reached.
  long seenRevision() {
    return seenRevision;
  }

  /// Begins a new registration. @return its start revision, which is not above `revisionMax`
  long resume(long revisionMax) {
    registeredRevision = Math.min(nextRevision, revisionMax);
    return registeredRevision;
  }

  /// @param revision in the header of the server's confirmation
  void created(long revision) {
    if (nextRevision == 0) {
      nextRevision = revision + 1;
    }
    // etcd's grpc-proxy can put the start revision in the header, even if that revision is in the future
    if (revision != registeredRevision) {
      reached(revision);
    }
  }

  /// The cluster has reached `revision`.
  void reached(long revision) {
    seenRevision = Math.max(seenRevision, Math.min(revision, nextRevision - 1));
  }

  /// @param id from a response header; 0 if the header has none
  /// @throws RestoredException if earlier responses came from another cluster
  void requireCluster(long id) {
    if (clusterId == 0) {
      clusterId = id;
    } else if (id != 0 && id != clusterId) {
      throw restored("its ID was " + Long.toHexString(clusterId) + " and is now " + Long.toHexString(id));
    }
  }

  /// All events up to `revision` were reported.
  ///
  /// @return whether the position has moved
  boolean advance(long revision) {
    if (revision < nextRevision) {
      return false;
    }
    nextRevision = revision + 1;
    reached(revision);
    return true;
  }

  /// The server has no history before `compactRevision`.
  ///
  /// @throws CompactedException unless the registration began earlier than the watch needs, and can be repeated
  void compacted(long compactRevision) {
    if (compactRevision > nextRevision || compactRevision <= registeredRevision) {
      throw new CompactedException(nextRevision, compactRevision);
    }
  }

  RestoredException restored(String evidence) {
    return new RestoredException(nextRevision, evidence);
  }
}
