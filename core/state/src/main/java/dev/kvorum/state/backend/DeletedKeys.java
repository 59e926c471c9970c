package dev.kvorum.state.backend;

/// Deletions of one revision that wait for the backend together, too many to be held one by one. Unchanging, for any
/// thread.
public interface DeletedKeys {
  /// How many there are. Their subs follow each other.
  int count();

  /// Goes through them, in order of their subs.
  Walk walk();

  /// Stands on one after another; one thread's.
  interface Walk {
    /// Moves on. @return false at the end
    boolean next();

    int sub();

    /// The record of the deletion.
    byte[] record();
  }
}
