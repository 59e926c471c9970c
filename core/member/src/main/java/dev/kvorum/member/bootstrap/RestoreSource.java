package dev.kvorum.member.bootstrap;

import java.nio.file.Path;

/// A backup that members without data restore by themselves. Only the thread that starts the member calls it.
@FunctionalInterface
public interface RestoreSource {
  /// What a restore adds to the highest known revision. It covers the writes that clients have seen, and that are lost.
  long REVISION_BUMP = 1_000_000_000;

  sealed interface Offer {
    /// The backup has answered, and holds no data.
    record Nothing() implements Offer {}

    /// The backup cannot be restored now, and may hold data.
    ///
    /// @param next what happens next, or what an operator must do
    record Wait(String why, String next) implements Offer {}

    /// The database was written. That may have taken long, so the caller asks the other members before it calls again.
    record Written() implements Offer {}

    /// The database has the last state of the backup. The offer is valid for one restore.
    ///
    /// @param source for the log
    /// @param revision at which the restored cluster must begin
    record Ready(String source, long revision) implements Offer {}
  }

  /// Takes the next step towards a restore, and may block. Call it regularly while all members are empty.
  ///
  /// @param database a file in an existing directory, the same in each call
  Offer prepare(Path database);
}
