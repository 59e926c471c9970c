package dev.kvorum.member.cluster;

import dev.kvorum.api.EtcdError;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs the outcome of the membership changes that this member was asked for, with etcd's messages.
record ReconfigLog(long memberId) {
  private static final Logger LOG = LoggerFactory.getLogger(ReconfigLog.class);

  void applied(MembershipChange change) {
    LOG.atInfo()
        .addKeyValue("local-member-id", MemberIds.toHex(memberId))
        .addKeyValue("raft-conf-change", nameOf(change.type()))
        .addKeyValue("raft-conf-change-node-id", MemberIds.toHex(change.nodeId()))
        .log("applied a configuration change through raft");
  }

  void tooFewStartedToAdd(ClusterMember added) {
    refusal(EtcdError.MEMBER_NOT_ENOUGH_STARTED, "requested-member-add", describe(added))
        .log("rejecting member add request; not enough healthy members");
  }

  void tooFewConnectedToAdd(ClusterMember added) {
    refusal(EtcdError.UNHEALTHY, "requested-member-add", describe(added))
        .log(
            "rejecting member add request; local member has not been connected to majority peers,"
                + " reconfigure breaks active quorum");
  }

  void tooFewStartedToRemove(long id) {
    refusal(EtcdError.MEMBER_NOT_ENOUGH_STARTED, "requested-member-remove-id", MemberIds.toHex(id))
        .log("rejecting member remove request; not enough healthy members");
  }

  void tooFewConnectedToRemove(long id, long connected) {
    refusal(EtcdError.UNHEALTHY, "requested-member-remove", MemberIds.toHex(id))
        .addKeyValue("active-peers", connected)
        .log(
            "rejecting member remove request; local member has not been connected to all peers,"
                + " reconfigure breaks active quorum");
  }

  /// etcd's log field mentions a removal here, too.
  void tooFewStartedToPromote(long id) {
    refusal(EtcdError.MEMBER_NOT_ENOUGH_STARTED, "requested-member-remove-id", MemberIds.toHex(id))
        .log("rejecting member promote request; not enough healthy members");
  }

  /// Both are shares of the leader's log, from 0 to 1, whatever etcd calls them.
  void learnerNotReady(double has, double needs) {
    LOG.atError()
        .addKeyValue("learner-ready-percent", has)
        .addKeyValue("ready-percent-threshold", needs)
        .log("rejecting promote learner: learner is not ready");
  }

  private LoggingEventBuilder refusal(EtcdError why, String key, String whom) {
    return LOG.atWarn()
        .addKeyValue("local-member-id", MemberIds.toHex(memberId))
        .addKeyValue(key, whom)
        .addKeyValue("error", why.exception().text());
  }

  private static String describe(ClusterMember member) {
    return "{ID:%s RaftAttributes:{PeerURLs:[%s] IsLearner:%s}}"
        .formatted(MemberIds.toHex(member.id()), String.join(" ", member.peerUrlsOrNone()), member.isLearner());
  }

  private static String nameOf(MembershipChange.Type type) {
    return switch (type) {
      case ADD_NODE -> "ConfChangeAddNode";
      case REMOVE_NODE -> "ConfChangeRemoveNode";
      case UPDATE_NODE -> "ConfChangeUpdateNode";
      case ADD_LEARNER_NODE -> "ConfChangeAddLearnerNode";
    };
  }
}
