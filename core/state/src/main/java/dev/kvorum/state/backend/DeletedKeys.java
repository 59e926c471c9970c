package dev.kvorum.state.backend;

/// Pending deletions of one revision that are too many to keep individually. Immutable; any thread.
public interface DeletedKeys {
  /// How many there are. Their subs follow each other.
  int count();

  /// Goes through them, in order of their subs.
  Walk walk();

  /// A cursor over the deletions. Not thread-safe.
  interface Walk {
    /// Moves on. @return false at the end
    boolean next();

    int sub();

    /// The record of the deletion.
    byte[] record();
  }
}
