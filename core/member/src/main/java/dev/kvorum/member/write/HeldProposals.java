package dev.kvorum.member.write;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.WriteBacklog;
import dev.kvorum.member.request.Allowance;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Wait;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.keys.KvView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The proposals that wait in front of the leader's log, whichever member they come from. To Raft, a held proposal is a
/// delayed message. Owned by the raft loop.
///
/// **Forwarded proposals** wait while the leadership changes hands or the [WriteBacklog] is full. Raft would drop them
/// without telling the sender, whose client would wait for the request timeout.
///
/// **Costly proposals** keep the apply loops busy for long, and enter the log one at a time. An entry cannot be
/// interrupted, and a renewal or a read needs the apply loops several times. So a pause follows each such entry: as
/// long as the entry has taken if other entries have arrived meanwhile, and otherwise a sixteenth.
final class HeldProposals {
  /// What is held beyond this is charged to the memory budget.
  private static final long FREE_BYTES = 1 << 20;

  /// What a held message takes besides the data of its entries.
  private static final int MESSAGE_BYTES = 256;

  /// Larger entries of other members are not decoded, and do not count as costly.
  private static final int DECODED_BYTES_MAX = 16 * 1024;

  /// A Kvorum member has only one here at a time. Further ones of an etcd member are lost, as on a network.
  private static final int COSTLY_MAX = 64;

  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final RawNode node;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final BooleanSupplier isOpen;
  private final Allowance memory;
  private final Clock clock;
  private final Supplier<KvView> views;
  private final WaitQueue<Held> forwarded;
  private final WaitQueue<Held> costly;

  /// Null while the next costly proposal may enter.
  private @Nullable Entered entered;

  private boolean isPausing;

  private record Entered(long term, long index, long nanos) {}

  private final class Held extends Wait {
    final Message.Propose message;

    /// Null for a proposal of another member.
    private final @Nullable Proposal own;

    Held(Message.Propose message, @Nullable Proposal own) {
      super(own == null ? Caller.LOCAL : own.caller());
      this.message = message;
      this.own = own;
    }

    void step() {
      raftLoop.backlog().step(message, message.entries());
      end();
    }

    @Override
    public void refuse(EtcdException why) {
      if (own != null) {
        own.refuse(why);
      }
      end();
    }

    private void end() {
      memory.give(own == null ? sizeOf(message) : 0);
      release();
    }
  }

  /// @param isOpen whether Raft takes proposals now
  HeldProposals(
      RawNode node, MemberConfig config, RaftLoop raftLoop, BooleanSupplier isOpen, MemoryBudget memory,
      Fairness fairness, Supplier<KvView> views) {
    this.node = node;
    this.config = config;
    this.raftLoop = raftLoop;
    this.isOpen = isOpen;
    this.memory = new Allowance(memory, memory::tryTakeForLargeRequest, FREE_BYTES);
    this.clock = fairness.clock();
    this.views = views;
    this.forwarded = new WaitQueue<>(fairness, raftLoop.shortTasks());
    this.costly = new WaitQueue<>(fairness, raftLoop.shortTasks());
  }

  /// Holds one of this member's proposals, if it is costly and this member leads.
  boolean tryHold(Proposal own) {
    if (!own.isCostly || !node.isLeader() || costly.size() >= COSTLY_MAX) {
      return false;
    }
    List<Entry> entry = List.of(Entry.normal(0, 0, own.content.data()));
    costly.add(new Held(new Message.Propose(node.id(), node.id(), entry), own), deadlineNanos());
    return true;
  }

  /// Steps the entries of another member's message, or holds them.
  void receive(Message.Propose message) {
    List<Entry> ordinary = new ArrayList<>(message.entries().size());
    for (Entry entry : message.entries()) {
      if (!isCostly(entry)) {
        ordinary.add(entry);
      } else if (costly.size() < COSTLY_MAX) {
        hold(costly, partOf(message, List.of(entry)));
      }
    }
    releaseForwarded();
    Message.Propose rest = partOf(message, ordinary);
    if (ordinary.isEmpty() || forwarded.size() == 0 && tryStep(rest)) {
      return;
    }
    if (!isOpen.getAsBoolean()) {
      hold(forwarded, rest);
      return;
    }
    for (Entry entry : ordinary) { // small entries overtake the large ones that wait for memory
      Message.Propose single = partOf(message, List.of(entry));
      if (!WriteBacklog.isSmall(entry.data().size()) || !tryStep(single)) {
        hold(forwarded, single);
      }
    }
  }

  private static Message.Propose partOf(Message.Propose message, List<Entry> entries) {
    return new Message.Propose(message.to(), message.from(), entries);
  }

  private boolean isCostly(Entry entry) {
    int bytes = entry.data().size();
    boolean mayBeCostly = entry.type() == EntryType.NORMAL && bytes > 0 && bytes <= DECODED_BYTES_MAX;
    if (!mayBeCostly || !config.requests().isFair() || !node.isLeader()) {
      return false;
    }
    try {
      return ProposalCost.of(RequestCodec.decode(entry.data().array()).request(), bytes, views).isCostly(config);
    } catch (IOException malformed) {
      return false; // applying the entry reports it
    }
  }

  private boolean fits(Message.Propose message) {
    return isOpen.getAsBoolean() && raftLoop.backlog().admitsForwarded(EntrySize.payload(message.entries()));
  }

  private boolean tryStep(Message.Propose message) {
    boolean fits = fits(message);
    if (fits) {
      raftLoop.backlog().step(message, message.entries());
    }
    return fits;
  }

  private void hold(WaitQueue<Held> queue, Message.Propose message) {
    if (memory.tryTake(sizeOf(message))) {
      queue.add(new Held(message, null), deadlineNanos());
    }
  }

  private long deadlineNanos() {
    return clock.nanos() + config.requestTimeoutNanos();
  }

  private static long sizeOf(Message.Propose message) {
    return MESSAGE_BYTES + EntrySize.payload(message.entries());
  }

  /// A follower forwards them once more.
  void releaseForwarded() {
    if (forwarded.size() > 0) {
      forwarded.drain(next -> fits(next.message), Held::step);
    }
  }

  /// Steps the next costly proposal if it is due. A member that no longer leads forwards all of them.
  void releaseCostly() {
    if (entered != null && !isPausing) {
      pauseIfApplied(entered);
    }
    if (costly.size() == 0) {
      return;
    }
    costly.drain(
        next -> entered == null && node.takesProposals(),
        next -> {
          next.step();
          entered = node.isLeader() ? new Entered(node.term(), node.lastIndex(), clock.nanos()) : null;
        });
  }

  private void pauseIfApplied(Entered last) {
    if (!node.isLeader() || node.term() != last.term()) {
      entered = null;
    } else if (node.applied() >= last.index()) {
      long nanos = (clock.nanos() - last.nanos()) / (node.lastIndex() > last.index() ? 1 : 16);
      isPausing = true;
      raftLoop.loop().schedule(Math.min(nanos, PAUSE_NANOS_MAX), this::endPause);
    }
  }

  private void endPause() {
    isPausing = false;
    entered = null;
  }

  /// Drops the proposals whose clients have had a timeout by now.
  void tick() {
    forwarded.timeOut(clock.nanos());
    costly.timeOut(clock.nanos());
  }

  boolean holdsAny() {
    return forwarded.size() + costly.size() > 0;
  }

  void close() {
    forwarded.close();
    costly.close();
  }
}
