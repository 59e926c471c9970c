package dev.kvorum.bench;

import dev.kvorum.rig.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Where the servers run.
///
/// @param dataDir for their data, on a real disk
record Site(Path dataDir, Conditions conditions) {
  /// A new directory for one server.
  Path createDirectory(String label) throws IOException {
    Files.createDirectories(dataDir);
    String type = Files.getFileStore(dataDir).type();
    if (type.equals("tmpfs") || type.equals("ramfs")) {
      throw new IOException(dataDir + " is in memory (" + type + "): give a --data-dir on a disk");
    }
    return Files.createTempDirectory(dataDir, label + "-");
  }
}
