package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdError;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;

/// Compares this member's keys with another member's answer while both apply writes.
///
/// The steps before it have this order: this member hashes its keys; the other member does a linearizable read; the
/// other member hashes its keys at the same revision; this member does a linearizable read. If both have the same
/// history, the other member's revision lies between this member's first and last revision.
///
/// @param own this member's hash
/// @param laterRevision this member's revision after the last step
/// @param laterCompactRevision this member's compacted revision after the last step
record RestoreComparison(KeyHash own, long laterRevision, long laterCompactRevision) {
  enum Result {
    SAME,
    DIFFERENT,
    UNKNOWN
  }

  Result with(Survey.Answer<KeyHash> other) {
    return switch (other) {
      case Survey.Given(var ignored, KeyHash hash) -> with(hash);
      case Survey.Missing<KeyHash> missing -> {
        EtcdError error = missing.why().error();
        boolean ahead = error == EtcdError.FUTURE_REV;
        boolean missedCompaction = error == EtcdError.COMPACTED && laterCompactRevision <= own.hashRevision();
        yield ahead || missedCompaction ? Result.DIFFERENT : Result.UNKNOWN;
      }
    };
  }

  /// Hashes that were taken after different compactions cannot be compared. Then the revisions alone decide.
  private Result with(KeyHash other) {
    boolean behind = other.currentRevision() > laterRevision;
    return behind || other.contradicts(own) ? Result.DIFFERENT : Result.SAME;
  }
}
