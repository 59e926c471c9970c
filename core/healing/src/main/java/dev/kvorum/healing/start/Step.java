package dev.kvorum.healing.start;

import dev.kvorum.healing.join.StartState;
import java.io.IOException;

/// The next piece of work of a start. A step does a bounded amount of it: one round of questions, or some work on the
/// disk. It waits by returning a [Pause].
interface Step {
  StartState state();

  /// @return the next step, in the same state or in one that [StartState#TRANSITIONS] allows
  /// @throws IOException if the start fails
  Step run() throws IOException;

  /// Closes the member's files, if this step has them open. The start has failed.
  default void close() throws IOException {}
}
