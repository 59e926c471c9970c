package dev.kvorum.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/// The optional folder `../shared` beside the repository. It holds test data that the repository does not distribute.
public final class SharedData {
  private SharedData() {}

  /// Returns a file or directory of the folder, or skips the test. The longer tiers accept the skip only if the whole
  /// folder is missing (see [Report]).
  public static Path require(String name) {
    return require(Repository.root().resolveSibling("shared"), name);
  }

  static Path require(Path folder, String name) {
    assumeTrue(Files.isDirectory(folder), Report.NEEDS_SHARED);
    Path path = folder.resolve(name);
    assumeTrue(Files.exists(path), () -> path + " is missing");
    return path;
  }
}
