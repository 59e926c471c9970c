package dev.kvorum.member.cluster;

import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipEffect;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.schema.Version;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs changes of the membership and the cluster version with etcd's messages.
public record MembershipLog(long clusterId, long memberId) {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLog.class);

  /// @param stored from the database at the start, or from a snapshot
  public void recovered(MembershipView stored) {
    for (ClusterMember member : stored.members()) {
      peer("recovered", member).log("recovered/added member from store");
    }
    if (stored.clusterVersion() != null) {
      line().addKeyValue("cluster-version", versionOf(stored)).log("set cluster version from store");
    }
  }

  public void starting(MemberConfig config, MembershipView stored) {
    line()
        .addKeyValue("local-server-version", config.serverVersion())
        .addKeyValue("cluster-version", versionOf(stored))
        .log("starting etcd server");
  }

  /// Adds the fields of etcd's lines about publishing this member.
  LoggingEventBuilder publication(LoggingEventBuilder line, MemberConfig config) {
    String urls = String.join(" ", config.advertised().client());
    return identify(line)
        .addKeyValue("local-member-attributes", "{Name:" + config.name() + " ClientURLs:[" + urls + "]}")
        .addKeyValue("publish-timeout", Duration.ofNanos(config.requestTimeoutNanos()));
  }

  /// @param before the membership before the change, which still has a removed member's URLs
  public void changed(MembershipView before, MembershipEffect change) {
    switch (change) {
      case MembershipEffect.Added(ClusterMember member) ->
          line()
              .addKeyValue("added-peer-id", MemberIds.toHex(member.id()))
              .addKeyValue("added-peer-peer-urls", member.peerUrlsOrNone())
              .addKeyValue("added-peer-is-learner", member.isLearner())
              .log("added member");
      case MembershipEffect.Promoted(ClusterMember member) ->
          line().addKeyValue("promoted-member-id", MemberIds.toHex(member.id())).log("promote member");
      case MembershipEffect.Updated(ClusterMember member) -> peer("updated", member).log("updated member");
      case MembershipEffect.Removed(long id) -> {
        ClusterMember member = before.member(id);
        if (member != null) { // null when a restart replays an earlier removal
          peer("removed", member).log("removed member");
        }
      }
    }
  }

  public void versionChanged(MembershipView before, MembershipView now) {
    if (before.clusterVersion() == null) {
      line().addKeyValue("cluster-version", versionOf(now)).log("set initial cluster version");
    } else {
      line().addKeyValue("from", versionOf(before)).addKeyValue("to", versionOf(now)).log("updated cluster version");
    }
  }

  private static String versionOf(MembershipView view) {
    Version version = view.clusterVersion();
    return version == null ? "to_be_decided" : version.major() + "." + version.minor();
  }

  private LoggingEventBuilder peer(String how, ClusterMember member) {
    return line()
        .addKeyValue(how + "-remote-peer-id", MemberIds.toHex(member.id()))
        .addKeyValue(how + "-remote-peer-urls", member.peerUrlsOrNone())
        .addKeyValue(how + "-remote-peer-is-learner", member.isLearner());
  }

  private LoggingEventBuilder line() {
    return identify(LOG.atInfo());
  }

  private LoggingEventBuilder identify(LoggingEventBuilder line) {
    return line.addKeyValue("cluster-id", MemberIds.toHex(clusterId))
        .addKeyValue("local-member-id", MemberIds.toHex(memberId));
  }
}
