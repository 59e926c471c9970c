package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.env.Disk;
import dev.kvorum.state.ApplyOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/// What a [Replay] works with.
///
/// @param file for the database. It is overwritten, and the caller deletes or keeps it
/// @param threads download segments ahead, and help to load the database. A task may run on the caller's thread
public record Workspace(Disk disk, Path file, Executor threads, Listener listener) {
  /// Hears a replay, on the replay's thread.
  public interface Listener {
    Listener NONE = new Listener() {};

    default void unpacking(Chain chain) {}

    /// The file has the database of the snapshot, which is loaded next.
    default void unpacked() throws IOException {}

    default void read(Segment segment) {}

    /// @param bytes the memory that the keys and leases take after an entry
    default void keysTake(long bytes) throws IOException {}

    /// A request was applied.
    default void applied(LogRecord record, ApplyOutcome outcome) throws IOException {}

    /// A snapshot cannot be used, and an older one is tried.
    default void skipped(DamagedObjectException snapshot) {}
  }
}
