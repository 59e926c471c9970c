package dev.kvorum.member.consensus;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.Caller;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import dev.kvorum.state.membership.MembershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Takes a member out of its cluster before a stop, so that no write of another member is lost with it. Owned by the
/// raft loop.
///
/// A follower forwards proposals to this member until it hears of the next term, and never repeats them. So a leader,
/// or a member that has led a moment ago, passes through all [Stage]s. Each stage waits for an event, and ends early if
/// the members that it waits for are gone. The stages use only Raft's messages, so the peers may run etcd.
public final class PlannedStop {
  private enum Stage {
    /// No stop has been asked for.
    RUNNING,
    /// Waits until another member leads. If a transfer fails, the next voter is tried.
    TRANSFERRING,
    /// Waits for a message of a later term from each follower. A link keeps the order, so that message comes after the
    /// follower's last proposal. A pre-vote for a past term asks for such a message: Raft rejects it, and changes
    /// nothing.
    COLLECTING,
    /// Waits for a read index. The request follows the proposals that were passed on, so the new leader has them then.
    CONFIRMING,
    DONE
  }

  private final RawNode node;
  private final MemberConfig config;
  private final Clock clock;
  private final Loop loop;
  private final PeerLinks links;
  private final LeaderTransfers transfers;
  private final LeadershipLog log;

  /// When each member last answered this member as its leader.
  private final Map<Long, Long> heardNanos = new TreeMap<>();
  private final Set<Long> triedTargets = new TreeSet<>();

  /// The members whose proposals may be on their way here.
  private final Set<Long> senders = new TreeSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private Stage stage = Stage.RUNNING;

  /// The last term in which this member has led, or 0.
  private long ledTerm;
  private long begunNanos;
  private long collectingSinceNanos;
  private boolean isConfirmed;

  PlannedStop(
      RawNode node, MemberConfig config, Clock clock, Loop loop, PeerLinks links, LeaderTransfers transfers,
      LeadershipLog log) {
    this.node = node;
    this.config = config;
    this.clock = clock;
    this.loop = loop;
    this.links = links;
    this.transfers = transfers;
    this.log = log;
  }

  /// Runs `done` when this member may stop, after [MemberConfig#handOverNanosMax] at the latest.
  void begin(boolean isSoleVoter, Runnable done) {
    waiting.add(done);
    if (stage == Stage.DONE) {
      end();
    } else if (stage == Stage.RUNNING) {
      begunNanos = clock.nanos();
      stage = Stage.TRANSFERRING;
      noteLeadership();
      findSenders();
      if (isSoleVoter || !node.isLeader()) {
        log.transferSkipped(node.lead(), isSoleVoter);
        if (isSoleVoter || senders.isEmpty()) {
          end();
        }
      }
    }
  }

  /// Sees each message of another member before Raft does.
  ///
  /// @return false for a request to take the leadership, if this member stops
  boolean admits(Message message) {
    if (message instanceof Message.HeartbeatResponse && message.term() == ledTerm) {
      heardNanos.put(message.from(), clock.nanos());
    }
    if (stage == Stage.RUNNING) {
      return true;
    }
    if (message.term() > ledTerm && isBehindProposals(message)) {
      senders.remove(message.from());
    }
    return !(message instanceof Message.TimeoutNow);
  }

  /// Appends and snapshots have connections of their own, and a pre-vote has a term that its sender has not reached.
  private static boolean isBehindProposals(Message message) {
    return message instanceof Message.Vote
        || message instanceof Message.Heartbeat
        || message instanceof Message.PreVoteResponse response && response.reject();
  }

  /// Call it in each turn of the loop.
  ///
  /// @param holdsProposals whether proposals of other members still wait here
  void advance(boolean holdsProposals, RaftLoop.Reads reads) {
    noteLeadership();
    if (stage == Stage.RUNNING || stage == Stage.DONE) {
      return;
    }
    if (clock.nanos() - begunNanos >= config.handOverNanosMax()) {
      giveUp("it takes too long");
    } else if (node.isLeader()) {
      stage = Stage.TRANSFERRING;
      transfer();
    } else if (node.lead() == 0) {
      if (node.term() == ledTerm || !reachesQuorum()) {
        giveUp("this member has lost its quorum");
      }
    } else if (!isConnected(node.lead())) {
      giveUp("the next leader is out of reach");
    } else {
      passOn(holdsProposals, reads);
    }
  }

  /// A new leader has had no answers yet, and takes all members for alive.
  private void noteLeadership() {
    if (node.isLeader() && node.term() != ledTerm) {
      ledTerm = node.term();
      heardNanos.clear();
      node.status().progress().keySet().forEach(id -> heardNanos.put(id, clock.nanos()));
      heardNanos.remove(node.id());
    }
  }

  /// A silent member is hung or cut off, even if its link is open. A failed transfer has lasted an election timeout, so
  /// the limit is shorter then: it excludes the members that fell silent when the stop began.
  private void findSenders() {
    long silenceNanosMax = config.raft().electionNanos() / (triedTargets.isEmpty() ? 1 : 2);
    senders.clear();
    heardNanos.forEach(
        (id, nanos) -> {
          if (clock.nanos() - nanos < silenceNanosMax && isConnected(id)) {
            senders.add(id);
          }
        });
  }

  private void transfer() {
    if (node.isTransferringLeadership() && isConnected(node.status().leadTransferee())) {
      transfers.withdrawTtls();
      return; // also one that has begun for another reason: two targets would split the votes
    }
    findSenders();
    boolean hasCandidate = node.confState().voters().stream().anyMatch(this::isUntriedSender);
    long target = hasCandidate ? transfers.successorForStop() : 0;
    if (target == 0 || !triedTargets.add(target)) {
      giveUp("no other voter takes over");
    } else {
      transfers.begin(target, LeaderTransfers.Ttls.WHOLE);
    }
  }

  private boolean isUntriedSender(long id) {
    return senders.contains(id) && !triedTargets.contains(id);
  }

  private void passOn(boolean holdsProposals, RaftLoop.Reads reads) {
    if (stage == Stage.TRANSFERRING) {
      collect();
    }
    senders.removeIf(id -> !isConnected(id));
    if (clock.nanos() - collectingSinceNanos >= config.raft().electionNanos()) {
      senders.clear();
    }
    if (stage == Stage.COLLECTING && senders.isEmpty() && !holdsProposals) {
      stage = Stage.CONFIRMING;
      reads.await(Caller.member(loop), () -> isConfirmed = true, why -> isConfirmed = true);
    }
    if (stage == Stage.CONFIRMING && isConfirmed) {
      end();
    }
  }

  private void collect() {
    stage = Stage.COLLECTING;
    collectingSinceNanos = clock.nanos();
    isConfirmed = false;
    if (!triedTargets.isEmpty()) {
      log.transferred(node.lead(), clock.nanos() - begunNanos);
    }
    askSenders();
  }

  /// A follower that has not heard of the next term yet is asked again.
  void tick() {
    if (stage == Stage.COLLECTING) {
      askSenders();
    }
  }

  private void askSenders() {
    senders.forEach(id -> links.send(new Message.PreVote(id, node.id(), ledTerm, 0, 0, Bytes.EMPTY)));
  }

  private boolean isConnected(long id) {
    return links.activeSinceNanos(id) != PeerLinks.INACTIVE;
  }

  private boolean reachesQuorum() {
    return MembershipView.isMajority(node.confState().voters(), id -> id == node.id() || isConnected(id));
  }

  private void giveUp(String why) {
    log.handOverEnded(why);
    end();
  }

  /// Ends the wait at once.
  void end() {
    stage = Stage.DONE;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }
}
