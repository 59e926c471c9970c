package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.ProposalWindow.Sample;
import dev.kvorum.member.request.FairGate;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.StepResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// This member's proposals on their way into Raft. Those of one turn form a batch. Owned by the raft loop.
///
/// A proposal waits at a [FairGate] while there is no leader, during a leader transfer, and while the [ProposalWindow]
/// or the [WriteBacklog] is full. It is charged to the memory budget meanwhile, because its call may end and return its
/// own charge.
final class ProposalQueue {
  /// The payload of one batch. A follower forwards a batch as one message, and links drop oversized messages.
  private static final long BATCH_BYTES_MAX = 1_000_000;

  private static final int BURSTS_PER_WINDOW = 4;

  private final RawNode node;
  private final MemberConfig config;
  private final WriteBacklog backlog;
  private final CostlyProposals costly;
  private final MemoryBudget memory;
  private final Waiters waiters;
  private final Clock clock;
  private final ProposalWindow window;
  private final FairGate<PendingProposal> ordinaryGate;

  /// Costly proposals enter one at a time, and outside the window, because they wait again in [CostlyProposals].
  private final FairGate<PendingProposal> costlyGate;

  private final List<PendingProposal> arrived = new ArrayList<>();
  private final List<PendingProposal> batch = new ArrayList<>();
  private final Set<PendingProposal> inRaft = new LinkedHashSet<>();
  private final Queue<PendingProposal> ended = new ConcurrentLinkedQueue<>();
  private long batchBytes;
  private int members = 1;
  private int stalledTicks;
  private long leaderSinceNanos;

  ProposalQueue(
      RawNode node, MemberConfig config, WriteBacklog backlog, CostlyProposals costly, MemoryBudget memory,
      Waiters waiters, Fairness fairness) {
    this.node = node;
    this.config = config;
    this.backlog = backlog;
    this.costly = costly;
    this.memory = memory;
    this.waiters = waiters;
    this.clock = fairness.clock();
    this.window = new ProposalWindow(config.batches().windowCost(), clock.nanos());
    LongSupplier capacity = fairness.isEnabled() ? window::size : () -> Long.MAX_VALUE;
    int waitingMax = config.batches().waitingRequests();
    long burstCost = config.batches().windowCost() / BURSTS_PER_WINDOW;
    this.ordinaryGate = new FairGate<>(fairness, capacity, waitingMax, burstCost);
    this.costlyGate = new FairGate<>(fairness, () -> 0, waitingMax, 0);
  }

  void add(PendingProposal proposal) {
    arrived.add(proposal);
  }

  /// The proposal's waiter has heard its outcome. Any thread.
  void ended(PendingProposal proposal) {
    ended.add(proposal);
  }

  /// Gives Raft the proposals that need not wait.
  ///
  /// @param isOpen false if all must wait
  void propose(boolean isOpen) {
    releaseEnded();
    if (isOpen) {
      addWaiting(ordinaryGate);
      addWaiting(costlyGate);
    }
    for (PendingProposal proposal : arrived) {
      if (proposal.hasEnded) {
        continue; // it has timed out while this loop was stalled
      }
      if (isOpen && fitsBacklog(proposal) && gateOf(proposal).tryEnter(proposal)) {
        addToBatch(proposal);
      } else {
        startWaiting(proposal);
      }
    }
    arrived.clear();
    if (ordinaryGate.waitingCount() > 0 && !ordinaryGate.hasRoom()) {
      window.full();
    }
    proposeBatch();
  }

  private void releaseEnded() {
    long now = ended.isEmpty() ? 0 : clock.nanos();
    for (PendingProposal proposal = ended.poll(); proposal != null; proposal = ended.poll()) {
      proposal.hasEnded = true;
      boolean wasInWindow = proposal.isInside();
      gateOf(proposal).leave(proposal);
      CommitTime committed = proposal.committed;
      if (inRaft.remove(proposal) && wasInWindow && committed != null && !proposal.isCostly) {
        long passedCost = backlog.appliedCost() - proposal.appliedCostWhenSent;
        window.measure(new Sample(proposal.cost(), proposal.proposedNanos, committed, now, passedCost), members);
      }
    }
  }

  /// Frees the window, because the proposals in it may be lost.
  ///
  /// @return the IDs of the proposals that the last leader has got
  List<Long> leaderChanged() {
    leaderSinceNanos = clock.nanos();
    inRaft.forEach(proposal -> gateOf(proposal).leave(proposal));
    List<Long> ids = inRaft.stream().map(proposal -> proposal.id).toList();
    inRaft.clear();
    return ids;
  }

  private FairGate<PendingProposal> gateOf(PendingProposal proposal) {
    return proposal.isCostly ? costlyGate : ordinaryGate;
  }

  private void addWaiting(FairGate<PendingProposal> gate) {
    for (PendingProposal next = gate.next(); next != null && gate.hasRoom() && fitsBacklog(next); next = gate.next()) {
      gate.enterNext();
      memory.give(next.data.size());
      stalledTicks = 0;
      if (isAbandoned(next)) {
        drop(next);
      } else {
        addToBatch(next);
      }
    }
  }

  private boolean fitsBacklog(PendingProposal proposal) {
    return backlog.admitsOwn(proposal.data.size(), batchBytes);
  }

  private void addToBatch(PendingProposal entry) {
    if (entry.leadership != RaftLoop.ANY_TERM && !(node.isLeader() && node.term() == entry.leadership)) {
      refuse(entry, EtcdException.of(EtcdError.LEADER_CHANGED));
      return;
    }
    if (costly.tryHold(entry)) {
      markProposed(entry, clock.nanos());
      return;
    }
    if (batchBytes + entry.data.size() > BATCH_BYTES_MAX) {
      proposeBatch();
    }
    batch.add(entry);
    batchBytes += entry.data.size();
  }

  private void proposeBatch() {
    if (batch.isEmpty()) {
      return;
    }
    List<Bytes> data = new ArrayList<>(batch.size());
    long now = clock.nanos();
    for (PendingProposal proposal : batch) {
      markProposed(proposal, now);
      data.add(proposal.data);
    }
    long before = node.lastIndex();
    StepResult result = node.propose(data);
    backlog.count(before, batch.size(), batchBytes);
    if (!result.isOk()) {
      batch.forEach(proposal -> refuse(proposal, EtcdException.of(GrpcCode.UNKNOWN, result.text())));
    }
    batch.clear();
    batchBytes = 0;
  }

  private void markProposed(PendingProposal proposal, long nowNanos) {
    proposal.trace().enter(RequestTrace.Phase.COMMIT, nowNanos);
    proposal.isProposed = true;
    proposal.proposedNanos = nowNanos;
    proposal.appliedCostWhenSent = backlog.appliedCost();
    inRaft.add(proposal);
  }

  private void startWaiting(PendingProposal proposal) {
    int bytes = proposal.data.size();
    if (!(WriteBacklog.isSmall(bytes) ? memory.tryTake(bytes) : memory.tryTakeForLargeRequest(bytes))) {
      refuse(proposal, MemoryBudget.refusal());
    } else if (!gateOf(proposal).tryWait(proposal)) {
      memory.give(bytes);
      refuse(proposal, MemoryBudget.refusal());
    }
  }

  private static boolean isAbandoned(PendingProposal proposal) {
    return proposal.hasEnded || proposal.isCancelled.getAsBoolean();
  }

  private void drop(PendingProposal proposal) {
    gateOf(proposal).countDrop(proposal);
    refuse(proposal, EtcdException.of(EtcdError.CONTEXT_CANCELED));
  }

  private void refuse(PendingProposal proposal, EtcdException why) {
    gateOf(proposal).leave(proposal);
    waiters.refuse(proposal.id, why);
  }

  private List<PendingProposal> removeWaiting(Predicate<PendingProposal> isUnwanted) {
    List<PendingProposal> removed = new ArrayList<>(ordinaryGate.removeWaiting(isUnwanted));
    removed.addAll(costlyGate.removeWaiting(isUnwanted));
    removed.forEach(proposal -> memory.give(proposal.data.size()));
    return removed;
  }

  /// Drops the waiting proposals whose clients have gone. Those that would not be applied in time are refused, which
  /// tells their clients, unlike a timeout, that nothing was written.
  ///
  /// @param memberCount of the cluster
  void tick(int memberCount, boolean hasLeader) {
    members = memberCount;
    releaseEnded();
    long now = clock.nanos();
    long electionNanos = config.raft().electionNanos();
    if (!node.isLeader() && node.applied() == node.committed()) {
      // lost on the way to the leader
      inRaft.stream()
          .filter(one -> !one.isCostly && now - one.proposedNanos >= electionNanos)
          .forEach(ordinaryGate::leave);
    }
    removeWaiting(ProposalQueue::isAbandoned).forEach(this::drop);
    if (!hasLeader) {
      leaderSinceNanos = now;
      stalledTicks = 0;
      return;
    }
    PendingProposal next = ordinaryGate.next();
    stalledTicks = next == null || fitsBacklog(next) ? 0 : stalledTicks + 1;
    boolean isStalled = stalledTicks >= config.raft().electionTicks(); // as with a hung disk
    long waitNanosMax = config.requestTimeoutNanos() - electionNanos;
    // the wait for a leader is no sign of overload
    Predicate<PendingProposal> isLate =
        one -> Math.min(now - one.waitingSinceNanos(), now - leaderSinceNanos) >= waitNanosMax;
    for (PendingProposal late : removeWaiting(isLate.or(one -> isStalled && !fitsBacklog(one)))) {
      gateOf(late).countRefusal(late);
      refuse(late, MemoryBudget.refusal());
    }
  }

  /// Returns the memory of the waiting proposals.
  void clear() {
    removeWaiting(proposal -> true);
  }
}
