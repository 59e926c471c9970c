package dev.kvorum.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Where things are in this repository.
public final class Repository {
  /// The directories that contain modules, from the top directory.
  private static final List<String> GROUPS = List.of("core", "server", "libraries", "tools", "tests", "");

  private Repository() {}

  /// The top directory, found from wherever the tests run.
  public static Path root() {
    for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.exists(at.resolve("interop/go/go.mod"))) {
        return at;
      }
    }
    throw new IllegalStateException("the tests must run inside the repository");
  }

  /// The directory of a module.
  public static Path module(String name) {
    for (String group : GROUPS) {
      Path directory = root().resolve(group).resolve(name);
      if (Files.exists(directory.resolve("pom.xml"))) {
        return directory;
      }
    }
    throw new IllegalArgumentException("there is no module " + name);
  }

  /// The server under test: `KVORUM_ETCD`, or `bin/etcd` of this repository.
  public static Path server() {
    String given = System.getenv("KVORUM_ETCD");
    return given == null || given.isEmpty() ? root().resolve("bin/etcd") : Path.of(given);
  }
}
