package dev.kvorum.member.consensus;

import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.state.membership.MemberIds;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs leader changes and leadership transfers with etcd's messages.
record LeadershipLog(long memberId) {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipLog.class);
  private static final Logger RAFT_LOG = LoggerFactory.getLogger("raft");

  /// Either leader may be 0, for none.
  void changed(long from, long to, long term) {
    String self = MemberIds.toHex(memberId);
    String before = MemberIds.toHex(from);
    String now = MemberIds.toHex(to);
    if (from == 0) {
      RAFT_LOG.info("raft.node: {} elected leader {} at term {}", self, now, term);
    } else if (to == 0) {
      RAFT_LOG.info("raft.node: {} lost leader {} at term {}", self, before, term);
    } else {
      RAFT_LOG.info("raft.node: {} changed leader from {} to {} at term {}", self, before, now, term);
    }
  }

  /// A sole member campaigns without waiting for a tick.
  void startedAlone(RaftOptions options) {
    forward(options, options.electionTicks()).log("started as single-node; fast-forwarding election ticks");
  }

  void startedAmongOthers(RaftOptions options) {
    LOG.atInfo()
        .addKeyValue("election-ticks", options.electionTicks())
        .log(
            options.fastFirstElection()
                ? "starting initial election tick advance"
                : "skipping initial election tick advance");
  }

  /// @param active the number of reachable peers
  void fastForwarding(RaftOptions options, int ticks, long active) {
    forward(options, ticks)
        .addKeyValue("active-remote-members", active)
        .log("initialized peer connections; fast-forwarding election ticks");
  }

  private LoggingEventBuilder forward(RaftOptions options, int ticks) {
    return own(LOG.atInfo())
        .addKeyValue("forward-ticks", ticks)
        .addKeyValue("forward-duration", Duration.ofNanos(ticks * options.tickNanos()))
        .addKeyValue("election-ticks", options.electionTicks())
        .addKeyValue("election-timeout", Duration.ofNanos(options.electionNanos()));
  }

  void transferring(long heir) {
    own(LOG.atInfo())
        .addKeyValue("current-leader-member-id", MemberIds.toHex(memberId))
        .addKeyValue("transferee-member-id", MemberIds.toHex(heir))
        .log("leadership transfer starting");
  }

  void transferred(long heir, long tookNanos) {
    own(LOG.atInfo())
        .addKeyValue("old-leader-member-id", MemberIds.toHex(memberId))
        .addKeyValue("new-leader-member-id", MemberIds.toHex(heir))
        .addKeyValue("took", Duration.ofNanos(tookNanos))
        .log("leadership transfer finished");
  }

  void transferSkipped(long leader, boolean soleVoter) {
    own(LOG.atInfo())
        .addKeyValue("current-leader-member-id", MemberIds.toHex(leader))
        .log(
            soleVoter
                ? "skipped leadership transfer for single voting member cluster"
                : "skipped leadership transfer; local server is not leader");
  }

  /// No warning, because it is what happens when all members stop at once.
  void handOverEnded(String why) {
    own(LOG.atInfo()).addKeyValue("reason", why).log("stopping without waiting further for the next leader");
  }

  private LoggingEventBuilder own(LoggingEventBuilder line) {
    return line.addKeyValue("local-member-id", MemberIds.toHex(memberId));
  }
}
