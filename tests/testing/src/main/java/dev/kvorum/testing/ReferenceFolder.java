package dev.kvorum.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The optional folder with etcd's Raft scripts and the reference tables, which this repository does not distribute.
/// The variable `KVORUM_REFERENCE` names it. A relative path starts at the top of the repository.
public final class ReferenceFolder {
  private ReferenceFolder() {}

  /// Returns a file or directory of the folder. Skips the test if the variable is unset or empty, which every tier
  /// accepts (see [Report]). Fails the test if the folder lacks the file.
  public static Path require(String name) {
    return require(System.getenv("KVORUM_REFERENCE"), name);
  }

  static Path require(@Nullable String folder, String name) {
    if (folder == null || folder.isEmpty()) {
      return abort(Report.NEEDS_REFERENCE);
    }
    Path path = Repository.root().resolve(folder).resolve(name);
    assertTrue(Files.exists(path), () -> "the folder in KVORUM_REFERENCE lacks " + path);
    return path;
  }
}
