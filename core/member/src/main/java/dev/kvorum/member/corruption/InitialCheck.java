package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdError;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// The check at start-up, which compares this member's hash with the other members' hashes at the same revision.
///
/// A member that does not respond, has compacted that revision or has not reached it is ignored.
///
/// @param own the hash at the current revision
record InitialCheck(long memberId, KeyHash own) {
  private static final Logger LOG = LoggerFactory.getLogger(InitialCheck.class);

  /// @param others the peers' hashes at the revision of `own`
  boolean passes(List<Survey.Answer<KeyHash>> others) {
    boolean passes = true;
    for (Survey.Answer<KeyHash> other : others) {
      passes &= agrees(other);
    }
    return passes;
  }

  private boolean agrees(Survey.Answer<KeyHash> other) {
    return switch (other) {
      case Survey.Given(ClusterMember member, KeyHash hash) -> agrees(member, hash);
      case Survey.Missing<KeyHash> missing -> {
        warnOf(missing);
        yield true;
      }
    };
  }

  private boolean agrees(ClusterMember member, KeyHash hash) {
    if (hash.hash() == own.hash()) {
      return true;
    }
    boolean contradicts = hash.contradicts(own);
    about(member)
        .addKeyValue("remote-peer-revision", hash.currentRevision())
        .addKeyValue("remote-peer-compact-revision", hash.compactRevision())
        .addKeyValue("remote-peer-hash", Integer.toUnsignedLong(hash.hash()))
        .log(
            contradicts
                ? "found different hash values from remote peer"
                : "found different compact revision values from remote peer");
    return !contradicts;
  }

  private void warnOf(Survey.Missing<KeyHash> missing) {
    EtcdError error = missing.why().error();
    if (error == EtcdError.FUTURE_REV) {
      about(missing.member()).log("cannot fetch hash from slow remote peer");
    } else if (error == EtcdError.COMPACTED) {
      about(missing.member()).log("cannot fetch hash from remote peer; local member is behind");
    }
  }

  private LoggingEventBuilder about(ClusterMember member) {
    return LOG.atWarn()
        .addKeyValue("local-member-id", MemberIds.toHex(memberId))
        .addKeyValue("local-member-revision", own.hashRevision())
        .addKeyValue("local-member-compact-revision", own.compactRevision())
        .addKeyValue("local-member-hash", Integer.toUnsignedLong(own.hash()))
        .addKeyValue("remote-peer-id", MemberIds.toHex(member.id()))
        .addKeyValue("remote-peer-endpoints", member.peerUrlsOrNone());
  }
}
