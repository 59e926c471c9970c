package dev.kvorum.member.consensus;

import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Ready;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps what follows from a change of members on this side until this member's own log says for good that the change
/// is committed: nothing is sent, and nothing applied.
///
/// Raft lets a commit index be lost, since whoever leads next finds it again. But who may lead is itself decided by
/// committed entries, and so a member that forgets one may need votes that are not to be had. Of two voters one was
/// removed and has left; the other loses power, and waits for the vote of the first. Or a lone voter makes a learner
/// the second, and loses power before it has written all that it sent: the learner does not know yet that it may stand,
/// and votes for nobody whose log is shorter than its own. etcd's clusters end so.
///
/// The price is a sync of the log for each change. Owned by the raft loop.
final class ConfChangeFence {
  /// Changes in the log that it does not say are committed, by index.
  private final TreeSet<Long> open = new TreeSet<>();
  private final Queue<Message> held = new ArrayDeque<>();
  private final Consumer<Message> carryOut;
  private boolean closed;
  /// With whose being durable it opens.
  private Message.@Nullable StorageAppend awaited;

  /// @param uncommitted the end of the log at the start
  /// @param carryOut is given what passes
  ConfChangeFence(List<Entry> uncommitted, Consumer<Message> carryOut) {
    this.carryOut = carryOut;
    logged(uncommitted);
  }

  private void logged(List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    open.tailSet(entries.getFirst().index()).clear(); // they take the place of what was there
    for (Entry entry : entries) {
      if (entry.type() != EntryType.NORMAL) {
        open.add(entry.index());
      }
    }
  }

  /// Before anything of `ready` is carried out. @return whether it says that a change is committed: then its
  /// `StorageAppend` must be made durable, and be told to [#await]
  boolean closesWith(Ready ready) {
    logged(ready.entries());
    if (open.isEmpty()) {
      return false;
    }
    SortedSet<Long> committed = open.headSet(ready.hardState().commit() + 1);
    boolean closes = !committed.isEmpty();
    committed.clear();
    closed |= closes;
    return closes;
  }

  void await(Message.StorageAppend append) {
    awaited = append;
  }

  /// Has `message` carried out: now, or when it opens.
  void pass(Message message) {
    if (closed) {
      held.add(message);
    } else {
      carryOut.accept(message);
    }
  }

  void durable(List<Message.StorageAppend> done) {
    if (closed && awaited != null && done.contains(awaited)) {
      closed = false;
      awaited = null;
      for (Message message = held.poll(); message != null; message = held.poll()) {
        carryOut.accept(message);
      }
    }
  }
}
