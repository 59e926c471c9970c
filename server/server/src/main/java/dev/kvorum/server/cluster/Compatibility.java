package dev.kvorum.server.cluster;

import dev.kvorum.member.peer.PeerApi.ServerVersions;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Caller;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that this member supports the version of a running cluster.
///
/// One compatible response is enough, because other members may be down. One incompatible response fails the check.
///
/// @param timeoutNanos for each request
record Compatibility(PeerInquiry inquiry, long timeoutNanos) {
  private static final Logger LOG = LoggerFactory.getLogger(Compatibility.class);

  /// @param others peer URLs by member
  /// @throws IOException when this member must not join
  void require(Map<Long, List<GoUrl>> others) throws IOException {
    Version newest = Version.SERVER.majorMinor();
    Version oldest = Version.OLDEST_PEER;
    if (isDowngrading(others)) {
      newest = Version.of(newest.major(), newest.minor() + 1);
      oldest = newest;
    }
    boolean any = false;
    for (Map.Entry<Long, List<GoUrl>> other : others.entrySet()) {
      ServerVersions versions = ask(other, (peer, reply) -> peer.versions(Caller.LOCAL, reply), "version");
      if (versions == null || versions.cluster() == null) {
        continue;
      }
      if (!isWithin(versions.cluster(), oldest, newest, other.getKey())) {
        throw incompatible();
      }
      any = true;
    }
    if (!any) {
      throw incompatible();
    }
  }

  private static IOException incompatible() {
    return new IOException("incompatible with current running cluster");
  }

  private static boolean isWithin(Version cluster, Version oldest, Version newest, long member) {
    if (cluster.isBelow(oldest)) {
      LOG.atWarn()
          .addKeyValue("remote-member-id", MemberIds.toHex(member))
          .addKeyValue("remote-member-cluster-version", cluster.toString())
          .addKeyValue("minimum-cluster-version-supported", oldest.toString())
          .log("cluster version of remote member is not compatible; too low");
      return false;
    }
    if (newest.isBelow(cluster)) {
      LOG.atWarn()
          .addKeyValue("remote-member-id", MemberIds.toHex(member))
          .addKeyValue("remote-member-cluster-version", cluster.toString())
          .addKeyValue("maximum-cluster-version-supported", newest.toString())
          .log("cluster version of remote member is not compatible; too high");
      return false;
    }
    return true;
  }

  /// All members would say the same: the first answer counts.
  private boolean isDowngrading(Map<Long, List<GoUrl>> others) {
    for (Map.Entry<Long, List<GoUrl>> other : others.entrySet()) {
      Boolean downgrading =
          ask(other, (peer, reply) -> peer.isDowngrading(Caller.LOCAL, reply), "downgrade enabled status");
      if (downgrading != null) {
        return downgrading;
      }
    }
    return false;
  }

  /// @return null when the member cannot be asked
  private <A> @Nullable A ask(Map.Entry<Long, List<GoUrl>> member, PeerQuestion<A> question, String what) {
    for (GoUrl url : member.getValue()) {
      try {
        return inquiry.ask(url, timeoutNanos, question);
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("address", url.text())
            .addKeyValue("remote-member-id", MemberIds.toHex(member.getKey()))
            .addKeyValue("error", e.getMessage())
            .log("failed to get {}", what);
      }
    }
    return null;
  }
}
