package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.keys.KvView;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// On the leader, lets the proposals that keep the apply loops busy for long enter the log one at a time, whichever
/// member they come from. Owned by the raft loop.
///
/// An entry cannot be interrupted, and a renewal or a read needs the apply loops several times. So a pause follows each
/// such entry: as long as the entry has taken if other entries have arrived meanwhile, and otherwise a sixteenth.
final class CostlyProposals {
  /// Larger entries of other members are not decoded, and pass.
  private static final int DECODED_BYTES_MAX = 16 * 1024;

  /// A Kvorum member has only one here at a time. Further ones of an etcd member are lost, as on a network.
  private static final int HELD_MAX = 64;

  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final RawNode node;
  private final WriteBacklog backlog;
  private final MemberConfig config;
  private final Clock clock;
  private final Supplier<KvView> views;
  private final Loop loop;
  private final Queue<Held> held = new ArrayDeque<>();

  /// Null while the next one may enter.
  private @Nullable Entered entered;
  private boolean isPausing;

  private record Held(Message.Propose proposal, long deadlineNanos) {}

  private record Entered(long term, long index, long nanos) {}

  CostlyProposals(
      RawNode node, WriteBacklog backlog, MemberConfig config, Clock clock, Supplier<KvView> views, Loop loop) {
    this.node = node;
    this.backlog = backlog;
    this.config = config;
    this.clock = clock;
    this.views = views;
    this.loop = loop;
  }

  /// Holds one of this member's proposals, if it is costly.
  boolean tryHold(PendingProposal proposal) {
    if (!proposal.isCostly || !isActive() || held.size() >= HELD_MAX) {
      return false;
    }
    hold(node.id(), Entry.normal(0, 0, proposal.data));
    return true;
  }

  /// Holds the costly entries of a forwarded message.
  ///
  /// @return the others, or null if there are none
  Message.@Nullable Propose holdCostly(Message.Propose message) {
    if (!isActive()) {
      return message;
    }
    List<Entry> others = new ArrayList<>(message.entries().size());
    for (Entry entry : message.entries()) {
      if (!isCostly(entry)) {
        others.add(entry);
      } else if (held.size() < HELD_MAX) {
        hold(message.from(), entry);
      }
    }
    return others.isEmpty() ? null : new Message.Propose(message.to(), message.from(), others);
  }

  boolean holdsAny() {
    return !held.isEmpty();
  }

  private boolean isActive() {
    return config.requests().isFair() && node.isLeader();
  }

  private boolean isCostly(Entry entry) {
    int bytes = entry.data().size();
    if (entry.type() != EntryType.NORMAL || bytes == 0 || bytes > DECODED_BYTES_MAX) {
      return false;
    }
    try {
      return ProposalCost.of(RequestCodec.decode(entry.data().array()).request(), bytes, views).isCostly(config);
    } catch (IOException malformed) {
      return false; // applying the entry reports it
    }
  }

  private void hold(long from, Entry entry) {
    Message.Propose proposal = new Message.Propose(node.id(), from, List.of(entry));
    held.add(new Held(proposal, clock.nanos() + config.requestTimeoutNanos()));
  }

  /// Steps the next proposal if it is due. A member that no longer leads forwards all of them.
  void release() {
    if (entered != null && !isPausing) {
      pauseIfApplied(entered);
    }
    while (!held.isEmpty() && entered == null && node.takesProposals()) {
      Held next = held.remove();
      long now = clock.nanos();
      if (now - next.deadlineNanos() < 0) {
        backlog.step(next.proposal(), next.proposal().entries());
        entered = node.isLeader() ? new Entered(node.term(), node.lastIndex(), now) : null;
      }
    }
  }

  private void pauseIfApplied(Entered last) {
    if (!node.isLeader() || node.term() != last.term()) {
      entered = null;
    } else if (node.applied() >= last.index()) {
      long nanos = (clock.nanos() - last.nanos()) / (node.lastIndex() > last.index() ? 1 : 16);
      isPausing = true;
      loop.schedule(
          Math.min(nanos, PAUSE_NANOS_MAX),
          () -> {
            isPausing = false;
            entered = null;
          });
    }
  }
}
