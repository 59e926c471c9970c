package dev.kvorum.member.consensus;

import dev.kvorum.member.request.Allowance;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/// Steps the proposals that other members forward, and holds them while the leadership changes hands or the
/// [WriteBacklog] is full.
///
/// Raft drops a proposal during a leadership transfer, and when it knows no leader. The sender is not told, so its
/// client would wait for the request timeout. To Raft, a held proposal is a delayed message. Owned by the raft loop.
final class ForwardedProposals {
  /// What is held beyond this is charged to the memory budget.
  private static final long FREE_BYTES = 1 << 20;

  /// What a held message takes besides the data of its entries.
  private static final int MESSAGE_BYTES = 256;

  private final BooleanSupplier takesProposals;
  private final WriteBacklog backlog;
  private final Allowance memory;
  private final long ticksMax;
  private final Queue<Message.Propose> held = new ArrayDeque<>();
  private int heldTicks;

  /// @param ticksMax the held proposals are dropped if none of them could be stepped for this many ticks
  ForwardedProposals(BooleanSupplier takesProposals, WriteBacklog backlog, MemoryBudget memory, long ticksMax) {
    this.takesProposals = takesProposals;
    this.backlog = backlog;
    this.memory = new Allowance(memory, memory::tryTakeForLargeRequest, FREE_BYTES);
    this.ticksMax = ticksMax;
  }

  void receive(Message.Propose proposal) {
    release();
    if (held.isEmpty() && tryStep(proposal)) {
      return;
    }
    if (!takesProposals.getAsBoolean()) {
      hold(proposal);
      return;
    }
    for (Entry entry : proposal.entries()) { // small entries overtake the large ones that wait for memory
      Message.Propose single = new Message.Propose(proposal.to(), proposal.from(), List.of(entry));
      if (!WriteBacklog.isSmall(entry.data().size()) || !tryStep(single)) {
        hold(single);
      }
    }
  }

  /// Steps the held proposals if there is a leader that takes them. A follower forwards them once more.
  void release() {
    while (!held.isEmpty() && tryStep(held.element())) {
      removeOldest();
    }
  }

  boolean holdsAny() {
    return !held.isEmpty();
  }

  void tick() {
    if (!held.isEmpty() && ++heldTicks >= ticksMax) {
      clear();
    }
  }

  /// Drops the held proposals.
  void clear() {
    while (!held.isEmpty()) {
      removeOldest();
    }
  }

  private boolean tryStep(Message.Propose proposal) {
    if (!takesProposals.getAsBoolean() || !backlog.admitsForwarded(EntrySize.payload(proposal.entries()))) {
      return false;
    }
    backlog.step(proposal, proposal.entries());
    return true;
  }

  private void hold(Message.Propose proposal) {
    if (memory.tryTake(sizeOf(proposal))) {
      held.add(proposal);
    }
  }

  private void removeOldest() {
    memory.give(sizeOf(held.remove()));
    heldTicks = 0;
  }

  private static long sizeOf(Message.Propose proposal) {
    return MESSAGE_BYTES + EntrySize.payload(proposal.entries());
  }
}
