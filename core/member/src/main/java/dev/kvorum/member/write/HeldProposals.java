package dev.kvorum.member.write;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.WriteBacklog;
import dev.kvorum.member.request.Allowance;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.Wait;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The proposals of other members that Raft or the [WriteBacklog] cannot take now, for example while the leadership
/// changes hands. Raft would drop them without telling the sender, whose client would wait for the request timeout. To
/// Raft, a held proposal is a delayed message. Owned by the raft loop.
///
/// This member's own proposals never wait here: some of them are valid only in one term, and a held message can reach
/// the next leader.
final class HeldProposals {
  /// What is held beyond this is charged to the memory budget.
  private static final long FREE_BYTES = 1 << 20;

  /// What a held message takes besides the data of its entries.
  private static final int MESSAGE_BYTES = 256;

  private final WriteBacklog backlog;
  private final long timeoutNanos;
  private final BooleanSupplier isOpen;
  private final MemoryBudget budget;
  private final Allowance memory;
  private final Clock clock;
  private final WaitQueue<Held> queue;

  private final class Held extends Wait {
    final Message.Propose message;

    Held(Message.Propose message) {
      super(Caller.LOCAL);
      this.message = message;
    }

    @Override
    public void refuse(EtcdException why) {
      end();
    }

    void end() {
      memory.give(sizeOf(message));
      release();
    }
  }

  /// @param isOpen whether proposals may be given to Raft now
  HeldProposals(RaftLoop raftLoop, long timeoutNanos, BooleanSupplier isOpen, MemoryBudget budget, Fairness fairness) {
    this.backlog = raftLoop.backlog();
    this.timeoutNanos = timeoutNanos;
    this.isOpen = isOpen;
    this.budget = budget;
    this.memory = new Allowance(budget, budget::tryTakeForLargeRequest, FREE_BYTES);
    this.clock = fairness.clock();
    this.queue = new WaitQueue<>(fairness, raftLoop.shortTasks());
  }

  /// Steps the entries of another member's message, or holds them.
  void receive(Message.Propose message) {
    release();
    if (message.entries().isEmpty() || queue.size() == 0 && tryStep(message)) {
      return;
    }
    if (!isOpen.getAsBoolean()) {
      hold(message);
      return;
    }
    for (Entry entry : message.entries()) { // small entries overtake the large ones that wait for memory
      Message.Propose single = new Message.Propose(message.to(), message.from(), List.of(entry));
      if (!WriteBacklog.isSmall(entry.data().size()) || !tryStep(single)) {
        budget.count(Protection.WRITE_BACKLOG);
        hold(single);
      }
    }
  }

  private boolean tryStep(Message.Propose message) {
    return isOpen.getAsBoolean()
        && backlog.admits(EntrySize.payload(message.entries()), 0)
        && backlog.step(message, message.entries()).isOk();
  }

  private void hold(Message.Propose message) {
    if (memory.tryTake(sizeOf(message))) {
      queue.add(new Held(message), clock.nanos() + timeoutNanos);
    } else {
      budget.count(Protection.REFUSAL);
    }
  }

  private static long sizeOf(Message.Propose message) {
    return MESSAGE_BYTES + EntrySize.payload(message.entries());
  }

  /// A member that no longer leads forwards them once more.
  void release() {
    if (holdsAny()) {
      queue.drain(next -> tryStep(next.message), Held::end);
    }
  }

  /// Drops the proposals whose clients have had a timeout by now.
  void tick() {
    queue.timeOut(clock.nanos());
  }

  /// Whether a proposal is held that has arrived by that time.
  boolean holdsAnySince(long nanos) {
    return holdsAny() && queue.waiting().getFirst().rank() - timeoutNanos - nanos <= 0;
  }

  boolean holdsAny() {
    return queue.size() > 0;
  }

  void close() {
    queue.close();
  }
}
