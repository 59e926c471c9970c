package dev.kvorum.member.corruption;

import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's periodic comparison of its hash with those of its followers.
///
/// The leader hashes its keys before and after it asks. No follower can be ahead of `after`, and two hashes of the same
/// revision must be equal.
///
/// @param before the leader's hash at the revision that the followers were asked for
/// @param after the leader's hash after it has caught up again
record PeriodicCheck(long leader, KeyHash before, KeyHash after) {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicCheck.class);

  /// @return the first member that differs, because a check raises only one alarm
  OptionalLong accused(List<Survey.Answer<KeyHash>> others) {
    OptionalLong accused = contradictsItself() ? OptionalLong.of(leader) : OptionalLong.empty();
    int told = 0;
    for (Survey.Answer<KeyHash> other : others) {
      if (other instanceof Survey.Given(ClusterMember member, KeyHash hash)) {
        told++;
        boolean differs = isAhead(member, hash) | isCompactedAhead(member, hash) | holdsOther(member, hash);
        if (differs && accused.isEmpty()) {
          accused = OptionalLong.of(member.id());
        }
      }
    }
    LOG.atInfo().addKeyValue("number-of-peers-checked", told).log("finished peer corruption check");
    return accused;
  }

  private boolean contradictsItself() {
    boolean contradicts = after.hashRevision() == before.hashRevision() && after.contradicts(before);
    if (contradicts) {
      LOG.atWarn()
          .addKeyValue("revision-1", before.hashRevision())
          .addKeyValue("compact-revision-1", before.compactRevision())
          .addKeyValue("hash-1", Integer.toUnsignedLong(before.hash()))
          .addKeyValue("revision-2", after.hashRevision())
          .addKeyValue("compact-revision-2", after.compactRevision())
          .addKeyValue("hash-2", Integer.toUnsignedLong(after.hash()))
          .log("found hash mismatch");
    }
    return contradicts;
  }

  private boolean isAhead(ClusterMember member, KeyHash hash) {
    boolean ahead = hash.currentRevision() > after.currentRevision();
    if (ahead) {
      LOG.atWarn()
          .addKeyValue("leader-revision", after.currentRevision())
          .addKeyValue("follower-revision", hash.currentRevision())
          .addKeyValue("follower-peer-id", MemberIds.toHex(member.id()))
          .log("revision from follower must be less than or equal to leader's");
    }
    return ahead;
  }

  private boolean isCompactedAhead(ClusterMember member, KeyHash hash) {
    boolean ahead = hash.compactRevision() > after.compactRevision();
    if (ahead) {
      LOG.atWarn()
          .addKeyValue("leader-compact-revision", after.compactRevision())
          .addKeyValue("follower-compact-revision", hash.compactRevision())
          .addKeyValue("follower-peer-id", MemberIds.toHex(member.id()))
          .log("compact revision from follower must be less than or equal to leader's");
    }
    return ahead;
  }

  private boolean holdsOther(ClusterMember member, KeyHash hash) {
    boolean other = hash.contradicts(before);
    if (other) {
      LOG.atWarn()
          .addKeyValue("leader-compact-revision", before.compactRevision())
          .addKeyValue("leader-hash", Integer.toUnsignedLong(before.hash()))
          .addKeyValue("follower-compact-revision", hash.compactRevision())
          .addKeyValue("follower-hash", Integer.toUnsignedLong(hash.hash()))
          .addKeyValue("follower-peer-id", MemberIds.toHex(member.id()))
          .log("same compact revision then hashes must match");
    }
    return other;
  }
}
