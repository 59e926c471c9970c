package dev.kvorum.member;

import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.util.List;

/// A part of Kvorum that etcd does not have, and that a member runs without knowing it: healing, the backup or
/// inspection. It reads through a [MemberView], and acts through [MemberActions].
///
/// Methods are called on the apply loop and must not block, unless they say otherwise.
public interface Extension {
  /// Creates the extensions of a member whose loops have not started yet.
  @FunctionalInterface
  interface Factory {
    Factory NONE = (local, actions) -> List.of();

    List<Extension> create(MemberView local, MemberActions actions);
  }

  /// The member has begun to take part in Raft.
  default void start() {}

  /// The member has caught up, and serves clients from now on.
  default void ready() {}

  /// @param revision the revision of the keys after the entry
  default void applied(Entry entry, Changes changes, long revision) {}

  /// A snapshot from the leader has replaced the state.
  default void stateReplaced() {}

  default void leads(boolean isLeader) {}

  /// Whether Raft gets a message from a peer. Any thread, also before [#start].
  default boolean admits(Message message) {
    return true;
  }

  /// Whether Raft must stand still, so that the member acknowledges no write. On the Raft loop, in each of its turns.
  default boolean holdsRaft() {
    return false;
  }

  /// A peer says that this member was removed. Any thread.
  ///
  /// @return true if the extension checks that, and then calls [MemberActions#retire] itself
  default boolean checksRemoval() {
    return false;
  }

  /// The leader begins to send its database at `index`. Any thread, and the check may block.
  ///
  /// @return examines the whole file before the member keeps it
  /// @throws IOException to refuse the database at once
  default SnapStore.DatabaseCheck receiving(long index) throws IOException {
    return (disk, file) -> {};
  }

  /// Any thread.
  default void addRpcs(RpcTable table) {}

  /// May block briefly. On the thread that stops the member, after the backend loop was told to stop.
  ///
  /// @param hasApplyLoopEnded whether that thread now owns the state of the apply loop
  default void stop(boolean hasApplyLoopEnded) throws InterruptedException {}
}
