package dev.kvorum.member.write;

import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.request.FairGate;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.write.ProposalWindow.Sample;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides when this member's proposals enter Raft. Owned by the raft loop.
///
/// A proposal enters at once if there is memory for it. Only during [Contention], ordinary proposals must also fit the
/// [ProposalWindow], and costly ones enter one at a time. An entry cannot be interrupted, so a costly one is followed
/// by a pause as long as it took, in which slower members catch up.
///
/// A renewal waits until all committed entries are applied, and it can come through any member. So while there are
/// leases, a flood of costly proposals waits here, and not in the log. Enough of them enter to keep the apply loop
/// busy.
final class LogAdmission {
  private static final int BURSTS_PER_WINDOW = 4;

  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final MemoryBudget memory;
  private final AppliedState state;
  private final Contention contention;
  private final ProposalWindow window;
  private final FairGate<Proposal> ordinaryGate;
  private final FairGate<Proposal> costlyGate;
  private final Predicate<Proposal> hasMemory;
  private final Predicate<Proposal> mayEnter;
  private final AtomicLong othersAppliedCost = new AtomicLong();
  private long othersAppliedCostAtTick;
  private long sentBytes;
  private long ownAppliedCost;
  private long lastAppliedNanos;
  private boolean isPausing;

  /// The last applied proposal of this turn.
  private @Nullable Proposal unmeasured;

  LogAdmission(
      MemberConfig config, RaftLoop raftLoop, MemoryBudget memory, Fairness fairness, AppliedState state,
      Predicate<Proposal> hasMemory) {
    this.config = config;
    this.raftLoop = raftLoop;
    this.memory = memory;
    this.state = state;
    this.contention = new Contention(config);
    this.window = new ProposalWindow(config.batches().windowCost(), config.raft().tickNanos());
    this.hasMemory = hasMemory;
    this.mayEnter = proposal -> !(proposal.isCostly && isPausing) && hasMemory.test(proposal);
    long burstCost = config.batches().windowCost() / BURSTS_PER_WINDOW;
    this.ordinaryGate = new FairGate<>(fairness, raftLoop.shortTasks(), this::windowSize, burstCost);
    this.costlyGate = new FairGate<>(fairness, raftLoop.shortTasks(), this::costlyCapacity, 0);
  }

  private long windowSize() {
    return contention.isRaised() ? window.size() : ProposalWindow.OPEN;
  }

  private long costlyCapacity() {
    if (contention.isRaised()) {
      return 0;
    }
    return state.hasLeases() ? Contention.FLOOD_FACTOR * ProposalCost.costlyMin(config) : ProposalWindow.OPEN;
  }

  private FairGate<Proposal> gateOf(Proposal proposal) {
    return proposal.isCostly ? costlyGate : ordinaryGate;
  }

  /// Lets the waiting proposals in whose turn has come.
  void admit(Consumer<Proposal> entered) {
    ordinaryGate.admit(mayEnter, entered);
    costlyGate.admit(mayEnter, entered);
  }

  /// Lets a new proposal in, or queues it.
  ///
  /// @param isOpen whether proposals may be given to Raft now
  boolean enterOrQueue(Proposal proposal, boolean isOpen) {
    FairGate<Proposal> gate = gateOf(proposal);
    proposal.write = contention.begin(proposal.client(), proposal.cost(), appliedCost());
    if (isOpen && mayEnter.test(proposal) && gate.tryEnter(proposal)) {
      return true;
    }
    if (isOpen) {
      memory.count(whatDelays(proposal));
    }
    proposal.moveTo(Proposal.State.QUEUED);
    gate.await(proposal);
    return false;
  }

  private Protection whatDelays(Proposal proposal) {
    if (!hasMemory.test(proposal)) {
      return Protection.WRITE_BACKLOG;
    } else if (proposal.isCostly) {
      return Protection.COSTLY_WRITE;
    }
    return contention.isRaised() ? Protection.WRITE_WINDOW : Protection.WRITE_BACKLOG;
  }

  /// Raft has taken the proposal.
  void sent(Proposal proposal) {
    proposal.appliedCostWhenSent = appliedCost();
    proposal.ownAppliedCostWhenSent = ownAppliedCost;
    sentBytes += proposal.bytes();
  }

  /// Of the proposals that Raft has taken, until they [#leave].
  long sentBytes() {
    return sentBytes;
  }

  /// Takes a proposal out of the queue, or frees its room. A second call does nothing.
  void leave(Proposal proposal) {
    if (proposal.state == Proposal.State.IN_RAFT && proposal.isInside()) {
      sentBytes -= proposal.bytes();
    }
    gateOf(proposal).leave(proposal);
  }

  /// The proposal has its outcome.
  void ended(Proposal proposal, long nowNanos) {
    if (proposal.write != null) {
      proposal.write.end(appliedCost());
    }
    CommitTime committed = proposal.committed;
    if (committed != null) {
      ownAppliedCost += proposal.cost();
      lastAppliedNanos = nowNanos;
      if (proposal.isCostly) {
        pause(nowNanos - committed.atNanos());
      } else if (proposal.isInside()) {
        unmeasured = proposal;
      }
    }
    leave(proposal);
  }

  private void pause(long nanos) {
    if (contention.isRaised() && !isPausing) {
      isPausing = true;
      raftLoop.loop().schedule(Math.min(nanos, config.raft().electionNanos()), () -> isPausing = false);
    }
  }

  /// Call it in each turn, after [#ended].
  void measure() {
    Proposal last = unmeasured;
    if (last != null && last.committed != null) {
      long ownCost = ownAppliedCost - last.ownAppliedCostWhenSent;
      long passedCost = appliedCost() - last.appliedCostWhenSent;
      long commitNanos = last.committed.atNanos() - last.proposedNanos;
      window.measure(new Sample(last.cost(), commitNanos, lastAppliedNanos - last.proposedNanos, passedCost, ownCost));
      unmeasured = null;
    }
  }

  /// Of the writes of all members' clients. Raft's applied index is no measure for this: it can rise after the next
  /// proposals have entered, which would then seem to have passed those entries.
  private long appliedCost() {
    return ownAppliedCost + othersAppliedCost.get();
  }

  /// An entry of another member's client is applied. Any thread.
  void appliedForOthers(int bytes) {
    othersAppliedCost.addAndGet(ProposalCost.ENTRY + bytes);
  }

  /// See [Contention#quietCost]. Any thread.
  long quietCost() {
    return contention.quietCost();
  }

  void tick(PeerView peers) {
    long othersCost = othersAppliedCost.get() - othersAppliedCostAtTick;
    othersAppliedCostAtTick += othersCost;
    contention.tick(othersCost);
    for (PeerState peer : peers.peers()) {
      if (peer.link().isUp() && peer.status() != null) {
        contention.toldOf(peer.status().getQuietCost());
      }
    }
  }

  /// Refuses a queued proposal that has made way for other clients for so long that it would not be applied in time. If
  /// such proposals entered the log, all would time out. A wait for a leader, a quorum or a disk is no overload.
  void refuseIfOverload(Proposal queued, long nowNanos) {
    long electionNanos = config.raft().electionNanos();
    boolean isLate = nowNanos - queued.begunNanos >= config.requestTimeoutNanos() - electionNanos;
    if (isLate && contention.isRaised() && nowNanos - lastAppliedNanos < electionNanos) {
      gateOf(queued).refuseAsOverload(queued);
    }
  }
}
