package dev.kvorum.member.host;

import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.ApplyOutcome;
import java.util.List;

/// Observes a member's Raft log, entry by entry, so that the simulator can compare the members' logs. Called on the
/// member's loops.
public interface RaftTap {
  RaftTap NONE = new RaftTap() {};

  /// The log now begins after (`index`, `term`), following a start or a snapshot.
  default void logBegins(long index, long term) {}

  /// Consecutive `entries` were appended, replacing any entries from the first one's index on. They are not durable
  /// yet.
  default void logged(List<Entry> entries) {}

  /// As the leader of `term`, this member has found everything up to `index` to be committed.
  default void committed(long index, long term) {}

  /// Raft uses `configuration` from now on.
  default void configured(ConfState configuration) {}

  /// A committed entry was applied. The call repeats after a restart if the backend had not committed the entry.
  default void applied(Entry entry, ApplyOutcome outcome) {}
}
