package dev.kvorum.env;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What happens at each [Failpoint]: nothing, outside of tests.
@FunctionalInterface
public interface Failpoints {
  /// Production: a call that does nothing.
  Failpoints NONE = point -> null;

  /// Called when execution reaches `point`. May block, or never return.
  ///
  /// @return the error that `point` must fail with, or null to continue; points that cannot fail ignore it
  @Nullable String reach(Failpoint point);

  /// The same, at a place where the disk may fail.
  default void reachDisk(Failpoint point) throws IOException {
    String failure = reach(point);
    if (failure != null) {
      throw new IOException(failure);
    }
  }
}
