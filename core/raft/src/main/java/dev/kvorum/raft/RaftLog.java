package dev.kvorum.raft;

import java.util.function.Supplier;

/// Raft's diagnostic log. The texts are those of etcd raft, so that operators' searches and the transcript tests work.
/// A message is built only if its level is enabled.
public interface RaftLog {
  /// Ascending severity.
  enum Level {
    DEBUG,
    /// Logged at info by etcd raft, but never in etcd's server, whose storage writes are synchronous. Frequent in
    /// Kvorum.
    ROUTINE,
    INFO,
    WARN,
    ERROR
  }

  /// Listens to nothing.
  RaftLog SILENT = (level, message) -> {};

  /// Called on the loop that steps the node. An implementation that ignores `level` must not call `message`.
  void log(Level level, Supplier<String> message);
}
