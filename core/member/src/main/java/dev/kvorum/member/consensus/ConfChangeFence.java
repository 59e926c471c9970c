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

/// Holds back the messages and entries that follow a configuration change, until this member's WAL durably records that
/// the change is committed.
///
/// Raft allows a commit index to be lost, because the next leader finds it again. But committed entries also define the
/// voters, so a member that forgets a change may need votes that it cannot get. Two examples, both of which leave an
/// etcd cluster without a leader:
///
/// - One of two voters is removed and stops. The other loses power, and then waits for the removed member's vote.
/// - A sole voter promotes a learner, and loses power before it has written all entries that it sent. The learner does
///   not know that it may campaign, and refuses its vote to a shorter log.
///
/// The cost is one WAL sync for each change. Owned by the raft loop.
final class ConfChangeFence {
  /// The indexes of the configuration changes that the WAL does not yet record as committed.
  private final TreeSet<Long> open = new TreeSet<>();
  private final Queue<Message> held = new ArrayDeque<>();
  private final Consumer<Message> carryOut;
  private boolean closed;
  /// The fence opens when this append is durable.
  private Message.@Nullable StorageAppend awaited;

  /// @param uncommitted the uncommitted entries at the start
  /// @param carryOut receives the messages that pass the fence
  ConfChangeFence(List<Entry> uncommitted, Consumer<Message> carryOut) {
    this.carryOut = carryOut;
    logged(uncommitted);
  }

  private void logged(List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    if (!open.isEmpty()) {
      open.tailSet(entries.getFirst().index()).clear(); // the new entries overwrite these
    }
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.type() != EntryType.NORMAL) {
        open.add(entry.index());
      }
    }
  }

  /// Call it before processing `ready`. Returns whether `ready` commits a configuration change. If so, its
  /// `StorageAppend` must be synced and passed to [#await].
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

  /// Passes `message` on, now or when the fence opens.
  void pass(Message message) {
    if (closed) {
      held.add(message);
    } else {
      carryOut.accept(message);
    }
  }

  /// Like [#pass], but heartbeats and their answers do not wait, so that a slow sync causes no election. Such a
  /// heartbeat tells of no commit.
  void passKeepingLeader(Message message) {
    if (closed && message instanceof Message.Heartbeat beat) {
      carryOut.accept(new Message.Heartbeat(beat.to(), beat.from(), beat.term(), 0, beat.context()));
    } else if (message instanceof Message.HeartbeatResponse) {
      carryOut.accept(message);
    } else {
      pass(message);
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
