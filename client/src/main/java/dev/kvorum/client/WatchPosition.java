package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// How far a watch has come, and whether the cluster still has the history that led there.
///
/// A restored cluster can have the same ID, and can have passed the watch's revision before the watch reconnects. So a
/// watch resumes at its last event and not after it. The server must send that event again, and then nothing before
/// [#nextRevision].
final class WatchPosition {
  private long nextRevision;
  private long resumeRevision;
  private long seenRevision;
  private long clusterId;
  /// The event at `resumeRevision`; null if there was none, or if it is compacted.
  private @Nullable Event lastEvent;
  private boolean expectsLastEvent;

  /// @param startRevision 0 for the revision after the creation of the watch
  WatchPosition(long startRevision) {
    this.nextRevision = startRevision;
    this.resumeRevision = startRevision;
  }

  /// The first revision that is not reported yet; 0 until a watch without a start revision is created.
  long nextRevision() {
    return nextRevision;
  }

  /// A revision that the cluster is known to have reached.
  long seenRevision() {
    return seenRevision;
  }

  /// Begins a new registration. @return its start revision
  long resume() {
    expectsLastEvent = lastEvent != null;
    return resumeRevision;
  }

  /// @param revision in the header of the server's confirmation
  void created(long revision) {
    if (nextRevision == 0) {
      nextRevision = revision + 1;
      resumeRevision = nextRevision;
    }
    // etcd's grpc-proxy can put the start revision in the header, even if that revision is in the future
    if (revision != resumeRevision) {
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

  /// @return false if the event is not to be reported, because the watch is past it
  /// @throws RestoredException if the event contradicts what was reported
  boolean isNew(Event event) {
    long revision = event.keyValue().modRevision();
    if (revision < resumeRevision) {
      return false;
    }
    if (revision == resumeRevision && lastEvent != null) {
      expectsLastEvent &= !event.keyValue().equals(lastEvent.keyValue());
      return false;
    }
    requireLastEvent();
    if (revision < nextRevision) {
      throw restored("it has a change at revision " + revision + " that it did not have before");
    }
    return true;
  }

  /// All events of a revision were reported, and `last` was the last one.
  void reported(Event last) {
    lastEvent = last;
    resumeRevision = last.keyValue().modRevision();
    nextRevision = resumeRevision + 1;
    reached(resumeRevision);
  }

  /// The server has sent all events up to `revision`.
  ///
  /// @return whether the position has moved
  /// @throws RestoredException if an event that was reported is missing
  boolean progress(long revision) {
    if (revision >= resumeRevision) {
      requireLastEvent();
    }
    if (revision < nextRevision) {
      return false;
    }
    nextRevision = revision + 1;
    reached(revision);
    return true;
  }

  /// The server has no history before `compactRevision`.
  ///
  /// @throws CompactedException if the watch needs that history
  void compacted(long compactRevision) {
    if (compactRevision > nextRevision || compactRevision <= resumeRevision) {
      throw new CompactedException(nextRevision, compactRevision);
    }
    resumeRevision = compactRevision;
    lastEvent = null;
  }

  private void requireLastEvent() {
    if (expectsLastEvent) {
      throw restored("it no longer has the change at revision " + resumeRevision);
    }
  }

  RestoredException restored(String evidence) {
    return new RestoredException(nextRevision, evidence);
  }
}
