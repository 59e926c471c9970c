package dev.kvorum.member.consensus;

import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Protection;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.StepResult;
import java.util.ArrayDeque;
import java.util.List;

/// Decides whether there is memory for more entries in the log. The backlog consists of the entries that are not
/// applied yet and the values that bolt has not committed yet. Its limit is [Part#WRITES]. Owned by the raft loop.
///
/// Large proposals leave an eighth of it for small ones.
public final class WriteBacklog {
  private static final int SMALL_BYTES_MAX = 4 * 1024;

  /// What an entry takes besides its data.
  private static final int ENTRY_BYTES = 64;

  private final RawNode node;
  private final MemoryBudget memory;
  private final StateMemory state;
  private final ArrayDeque<Run> unapplied = new ArrayDeque<>();
  private long unappliedBytes;

  /// Entries that were appended together.
  private record Run(long lastIndex, long bytes) {}

  WriteBacklog(RawNode node, MemoryBudget memory, StateMemory state) {
    this.node = node;
    this.memory = memory;
    this.state = state;
  }

  public static boolean isSmall(long bytes) {
    return bytes <= SMALL_BYTES_MAX;
  }

  /// @param batchBytes of the proposals that were admitted and are not appended yet
  public boolean admits(long bytes, long batchBytes) {
    long held = heldBytes() + batchBytes;
    return fits(bytes, held, memory.share(Part.WRITES)) || isIdle(held);
  }

  /// Whether a follower may forward a proposal. Its link to the leader drops what exceeds [Part#PEERS].
  ///
  /// @param forwardedBytes of its proposals that have no outcome yet
  public boolean mayForward(long bytes, long forwardedBytes) {
    return fits(bytes, forwardedBytes, memory.share(Part.PEERS)) || forwardedBytes == 0;
  }

  private static boolean fits(long bytes, long heldBytes, long limitBytes) {
    return heldBytes + bytes <= (isSmall(bytes) ? limitBytes : limitBytes - limitBytes / 8);
  }

  /// Steps the leader's entries if there is memory. If not, they are lost as on the network, and Raft sends them again.
  ///
  /// A backlog of uncommitted entries may need more entries before it can shrink (Raft paper §5.4.2). So entries are
  /// only dropped while this member has work that it can finish by itself.
  ///
  /// @param isAppending whether entries are on their way to the WAL
  void stepOrDrop(Message.Append append, boolean isAppending) {
    if (append.entries().isEmpty()
        || heldBytes() <= memory.share(Part.WRITES)
        || !isAppending && node.applied() == node.committed() && isIdle(state.pendingBytes())) {
      step(append, append.entries());
    } else {
      memory.count(Protection.WRITE_BACKLOG);
    }
  }

  /// An idle backlog takes a proposal of any size. Every backlog becomes idle without a new entry.
  private boolean isIdle(long heldBytes) {
    return heldBytes <= state.restingBytesMax();
  }

  /// Steps an append or a proposal, and counts its entries if they have entered the log.
  public StepResult step(Message message, List<Entry> entries) {
    long before = node.lastIndex();
    StepResult result = node.step(message);
    count(before, entries.size(), EntrySize.payload(entries));
    return result;
  }

  /// @param before the last index before Raft was given the entries
  public void count(long before, int entries, long payloadBytes) {
    long last = node.lastIndex();
    while (!unapplied.isEmpty() && unapplied.getLast().lastIndex() > last) {
      unappliedBytes -= unapplied.removeLast().bytes(); // overwritten by a new leader
    }
    if (last != before) {
      Run run = new Run(last, payloadBytes + (long) entries * ENTRY_BYTES);
      unapplied.add(run);
      unappliedBytes += run.bytes();
    }
  }

  private long heldBytes() {
    while (!unapplied.isEmpty() && unapplied.getFirst().lastIndex() <= node.applied()) {
      unappliedBytes -= unapplied.removeFirst().bytes();
    }
    return unappliedBytes + state.pendingBytes();
  }
}
