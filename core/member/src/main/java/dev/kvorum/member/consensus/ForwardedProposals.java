package dev.kvorum.member.consensus;

import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import java.util.ArrayDeque;
import java.util.Queue;

/// Steps the proposals that other members forward, and holds them while the leadership changes hands.
///
/// Raft drops a proposal during a leadership transfer, and when it knows no leader. The sender is not told, so its
/// client would wait for the request timeout. To Raft, a held proposal is a delayed message. Owned by the raft loop.
final class ForwardedProposals {
  private static final long HELD_BYTES_MAX = 4 << 20;

  /// What a held message takes besides the data of its entries.
  private static final int MESSAGE_BYTES = 256;

  private final RawNode node;
  private final int ticksMax;
  private final Queue<Message.Propose> held = new ArrayDeque<>();
  private long heldBytes;
  private int heldTicks;

  /// @param ticksMax proposals that are held for this many ticks are dropped
  ForwardedProposals(RawNode node, int ticksMax) {
    this.node = node;
    this.ticksMax = ticksMax;
  }

  void receive(Message.Propose proposal) {
    release();
    if (canStep()) {
      node.step(proposal);
      return;
    }
    long bytes = MESSAGE_BYTES;
    for (Entry entry : proposal.entries()) {
      bytes += entry.data().size();
    }
    if (heldBytes + bytes <= HELD_BYTES_MAX) {
      heldBytes += bytes;
      held.add(proposal);
    }
  }

  /// Steps the held proposals if there is a leader that takes them. A follower forwards them once more.
  void release() {
    if (!held.isEmpty() && canStep()) {
      held.forEach(node::step);
      clear();
    }
  }

  void tick() {
    if (!held.isEmpty() && ++heldTicks >= ticksMax) {
      clear();
    }
  }

  private boolean canStep() {
    return node.lead() != 0 && !node.isTransferringLeadership();
  }

  private void clear() {
    held.clear();
    heldBytes = 0;
    heldTicks = 0;
  }
}
