package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.RequestTrace;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.StepResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// This member's proposals on their way into Raft. Those of one turn form a batch. Owned by the raft loop.
///
/// A proposal waits while there is no leader, or while the [WriteBacklog] is full. Small proposals overtake large ones.
/// A waiting proposal is charged to the memory budget, because its call may end and return its own charge.
final class ProposalQueue {
  /// More get `too many requests`.
  static final int PROPOSALS_MAX = 16_384;

  /// The payload of one batch. A follower forwards a batch as one message, and links drop oversized messages.
  private static final long BATCH_BYTES_MAX = 1_000_000;

  private final RawNode node;
  private final WriteBacklog backlog;
  private final MemoryBudget memory;
  private final Waiters waiters;
  private final Clock clock;
  private final int stalledTicksMax;
  private final List<Proposal> arrived = new ArrayList<>();
  private final List<Proposal> waiting = new ArrayList<>();
  private final List<Proposal> batch = new ArrayList<>();
  private long batchBytes;

  /// Whether a large proposal has found no room in this turn. The later ones stay behind it.
  private boolean isBlocked;

  private int stalledTicks;

  /// @param id what its waiter is parked under
  /// @param leadership the only term in which it may enter the log, with this member leading; or [RaftLoop#ANY_TERM]
  record Proposal(Bytes data, long id, long leadership, RequestTrace trace) {}

  /// @param stalledTicksMax the waiting proposals are refused if the backlog takes none of them for so many ticks
  ProposalQueue(
      RawNode node, WriteBacklog backlog, MemoryBudget memory, Waiters waiters, Clock clock, int stalledTicksMax) {
    this.node = node;
    this.backlog = backlog;
    this.memory = memory;
    this.waiters = waiters;
    this.clock = clock;
    this.stalledTicksMax = stalledTicksMax;
  }

  void add(Proposal proposal) {
    if (arrived.size() + waiting.size() < PROPOSALS_MAX) {
      arrived.add(proposal);
    } else {
      waiters.refuse(proposal.id(), EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  /// Gives Raft the proposals that need not wait.
  void propose() {
    isBlocked = false;
    if (node.lead() != 0 && removeWaiting(this::tryAdd)) {
      stalledTicks = 0;
    }
    for (Proposal proposal : arrived) {
      if (node.lead() == 0 || !tryAdd(proposal)) {
        startWaiting(proposal);
      }
    }
    arrived.clear();
    proposeBatch();
  }

  /// @return false if the proposal has to wait
  private boolean tryAdd(Proposal entry) {
    if (entry.leadership() != RaftLoop.ANY_TERM && !(node.isLeader() && node.term() == entry.leadership())) {
      waiters.refuse(entry.id(), EtcdException.of(EtcdError.LEADER_CHANGED));
      return true;
    }
    int bytes = entry.data().size();
    boolean isLarge = !WriteBacklog.isSmall(bytes);
    if (isLarge && isBlocked || !backlog.admitsOwn(bytes, batchBytes)) {
      isBlocked |= isLarge;
      return false;
    }
    if (batchBytes + bytes > BATCH_BYTES_MAX) {
      proposeBatch();
    }
    batch.add(entry);
    batchBytes += bytes;
    return true;
  }

  private void proposeBatch() {
    if (batch.isEmpty()) {
      return;
    }
    List<Bytes> data = new ArrayList<>(batch.size());
    long now = clock.nanos();
    for (Proposal proposal : batch) {
      proposal.trace().enter(RequestTrace.Phase.COMMIT, now);
      data.add(proposal.data());
    }
    long before = node.lastIndex();
    StepResult result = node.propose(data);
    backlog.count(before, batch.size(), batchBytes);
    if (!result.isOk()) {
      batch.forEach(proposal -> waiters.refuse(proposal.id(), EtcdException.of(GrpcCode.UNKNOWN, result.text())));
    }
    batch.clear();
    batchBytes = 0;
  }

  private void startWaiting(Proposal proposal) {
    if (memory.tryTake(proposal.data().size())) {
      waiting.add(proposal);
    } else {
      waiters.refuse(proposal.id(), MemoryBudget.refusal());
    }
  }

  /// @return whether any was removed
  private boolean removeWaiting(Predicate<Proposal> isDone) {
    return !waiting.isEmpty()
        && waiting.removeIf(
            proposal -> {
              boolean done = isDone.test(proposal);
              if (done) {
                memory.give(proposal.data().size());
              }
              return done;
            });
  }

  /// Drops the proposals whose time is up. If the backlog does not shrink, as with a hung disk, the others are refused
  /// early. Unlike a timeout, this tells their clients that nothing was written.
  void tick() {
    removeWaiting(proposal -> !waiters.isParked(proposal.id()));
    stalledTicks = waiting.isEmpty() || node.lead() == 0 ? 0 : stalledTicks + 1;
    if (stalledTicks >= stalledTicksMax) {
      waiting.forEach(proposal -> waiters.refuse(proposal.id(), MemoryBudget.refusal()));
      clear();
    }
  }

  /// Returns the memory of the waiting proposals.
  void clear() {
    removeWaiting(proposal -> true);
  }
}
