package dev.kvorum.member.consensus;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RaftState;
import dev.kvorum.raft.RawNode;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts an election early when a follower's leader is gone.
///
/// Plain Raft campaigns after a random one to two election timeouts. The peer links detect an ended process at once,
/// and a silent leader after one timeout. The followers then forget their leader, so that they grant each other
/// pre-votes, and campaign in the order of their priorities, and then of their IDs. A follower that is asked for its
/// vote gives that candidate time to win, because a split vote would make all wait for Raft's own timeout. That timeout
/// runs on after the follower's first turn. Owned by the raft loop.
///
/// A leader that has lost its quorum campaigns as soon as a voter connects again. Its log has the writes that clients
/// still wait for, and another leader would overwrite them.
final class FastElection {
  /// The delay between the campaigns of two followers. It exceeds the time to win, and the skew in detecting the loss.
  private static final int TURN_TICKS = 3;

  private final RawNode node;
  private final RaftOptions options;
  private final Loop loop;
  private final PeerLinks links;
  private final Supplier<PeerView> peers;
  private final Stalls stalls;
  private final boolean isReadReplica;
  private Cancellable turn = () -> {};
  private boolean awaitsFirstTurn;
  private boolean anotherStands;
  /// The last term in which this member has led.
  private long ledTerm = -1;
  private volatile @Nullable Long leaderEndedNanos;

  FastElection(RawNode node, MemberConfig config, Loop loop, PeerLinks links, Supplier<PeerView> peers, Stalls stalls) {
    this.node = node;
    this.options = config.raft();
    this.loop = loop;
    this.links = links;
    this.peers = peers;
    this.stalls = stalls;
    this.isReadReplica = config.cluster().isReadReplica();
  }

  /// Gives up a silent leader at the earliest tick at which Raft's random timeout could fire. A learner has no such
  /// timeout and keeps its leader, but the clients of a read replica must learn that it is cut off.
  ///
  /// @return false while Raft's timeout must not let this member campaign out of turn
  boolean allowsTick() {
    if (node.silentTicks() + 1 == options.electionTicks() && isVoter()) {
      gone(node.lead());
    } else if (isReadReplica && node.silentTicks() >= options.electionTicks() && node.lead() != 0 && !isVoter()) {
      node.forgetLeader();
    }
    return node.lead() != 0 || !awaitsFirstTurn;
  }

  /// Call it on each tick of Raft.
  void ticked(long nowNanos) {
    if (node.isLeader()) {
      ledTerm = node.term();
    } else if (ledTerm == node.term() && node.lead() == 0 && options.preVote() && hasVoterReturned(nowNanos)) {
      node.campaign();
    }
  }

  /// A new link can lose its first messages, so it counts for some ticks.
  private boolean hasVoterReturned(long nowNanos) {
    return node.confState().voters().stream()
        .filter(id -> id != node.id())
        .mapToLong(links::activeSinceNanos)
        .anyMatch(since -> since != PeerLinks.INACTIVE && nowNanos - since < TURN_TICKS * options.tickNanos());
  }

  private boolean isVoter() {
    return node.confState().voters().contains(node.id());
  }

  /// The process of `member` has ended. Its last heartbeat can still arrive, and make it the leader again.
  void ended(long member, long nowNanos) {
    if (member == node.lead()) {
      leaderEndedNanos = nowNanos;
    }
    gone(member);
    loop.schedule(
        options.tickNanos() / 8,
        () -> {
          if (links.activeSinceNanos(member) == PeerLinks.INACTIVE) {
            gone(member);
          }
        });
  }

  /// How much longer plain Raft would wait at least, after the end of a leader's process, before it elects. Any thread.
  long skippedTimeoutNanos(long nowNanos) {
    Long endedNanos = leaderEndedNanos;
    return endedNanos == null ? 0 : Math.max(0, endedNanos + options.electionNanos() - nowNanos);
  }

  /// Gives up `member` if it is the leader. Ignored without pre-vote, because a false alarm would then end the term.
  private void gone(long member) {
    if (!options.preVote() || member == 0 || node.lead() != member || node.isLeader()) {
      return;
    }
    node.forgetLeader();
    if (isVoter()) {
      turn.cancel();
      anotherStands = false;
      awaitsFirstTurn = true;
      long before = node.confState().voters().stream().filter(id -> id != member && campaignsEarlier(id)).count();
      long turnNanos = before * TURN_TICKS * options.tickNanos();
      // a short delay lets the other followers detect the loss, too
      standIn(options.tickNanos() / 4 + turnNanos, options.electionNanos() / 2 + turnNanos, options.electionTicks());
    }
  }

  /// All voters must use the same order, and an older Kvorum knows only the IDs.
  private boolean campaignsEarlier(long id) {
    PeerView view = peers.get();
    boolean ignoresPriorities =
        node.confState().voters().stream().anyMatch(one -> view.of(one).program() == PeerState.Program.OLDER_KVORUM);
    int order = ignoresPriorities ? 0 : Long.compare(view.of(id).lastReport().getPriority(), options.leaderPriority());
    return id != node.id() && (order > 0 || (order == 0 && id < node.id()));
  }

  /// Notes another member's vote request. A candidate with a shorter log cannot get this member's vote.
  void asked(Message.VoteRequest request) {
    if (request instanceof Message.PreVote && request.term() > node.term()) {
      gone(request.from()); // a leader that campaigns has stepped down
    }
    if (request.lastIndex() >= node.lastIndex()) {
      anotherStands = true;
      if (campaignsEarlier(request.from())) {
        node.giveWay();
      }
    }
  }

  /// Peers that still believe in the old leader ignore a pre-vote, so it is repeated each tick. A candidate in a real
  /// election waits for its votes.
  ///
  /// @param againNanos the delay until the next attempt, if there is still no leader
  private void standIn(long nanos, long againNanos, int triesLeft) {
    turn =
        loop.schedule(
            nanos,
            () -> {
              awaitsFirstTurn = false;
              if (node.lead() != 0 || triesLeft == 0) {
                return;
              }
              if (stalls.isSyncing() || node.awaitsSlowElection()) { // this member or another may be syncing a vote
                standIn(againNanos, againNanos, triesLeft);
                return;
              }
              if (!anotherStands && node.state() != RaftState.CANDIDATE) {
                node.campaign();
              }
              anotherStands = false;
              boolean rehearses = node.state() == RaftState.PRE_CANDIDATE;
              standIn(rehearses ? options.tickNanos() : againNanos, againNanos, triesLeft - 1);
            });
  }
}
