package dev.kvorum.member.host;

import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.ApplyOutcome;
import java.util.List;

/// Hears what raft does in a member, entry by entry: for the simulator, whose judges hold the members' logs against
/// each other. Called on the member's loops.
public interface RaftTap {
  RaftTap NONE = new RaftTap() {};

  /// The log begins behind (`index`, `term`): what a start has found, or a snapshot in place of everything before.
  default void logBegins(long index, long term) {}

  /// The log goes on with `entries`, which follow each other: they take the place of all that was at the first one's
  /// index and behind. On their way to the disk, not there yet.
  default void logged(List<Entry> entries) {}

  /// As the leader of `term`, this member has found everything up to `index` to be committed.
  default void committed(long index, long term) {}

  /// Raft goes by `configuration` from now on.
  default void configured(ConfState configuration) {}

  /// A committed entry was applied, with what came of it; again after a restart, if the backend had not kept it.
  default void applied(Entry entry, ApplyOutcome outcome) {}
}
