package dev.kvorum.daemon;

import dev.kvorum.env.NativeText;
import dev.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/// Looks for a relative data directory in a second place, which the variable `KVORUM_DATA_FALLBACK` names.
///
/// The image sets the variable to `/`. Its working directory is `/var/lib/etcd`, but a container may have its volume at
/// `/NAME.etcd`. Such a member must not start empty in the working directory.
final class FallbackDataDirectory {
  private static final String VARIABLE = "KVORUM_DATA_FALLBACK";

  private FallbackDataDirectory() {}

  static ServerConfig apply(ServerConfig config) throws IOException {
    String fallback = NativeText.variables().getOrDefault(VARIABLE, "");
    return fallback.isEmpty() ? config : apply(config, Path.of(""), NativeText.path(fallback));
  }

  /// @return `config`, with its relative directories below `fallback` if the member's data belongs there
  /// @throws IOException when both places hold a member
  static ServerConfig apply(ServerConfig config, Path workingDirectory, Path fallback) throws IOException {
    Path usual = workingDirectory.resolve(config.dataDir());
    Path other = fallback.resolve(config.dataDir());
    if (!Files.isDirectory(other) || (Files.exists(usual) && Files.isSameFile(usual, other))) {
      return config;
    }
    if (holdsMember(usual)) {
      if (holdsMember(other)) {
        throw new IOException(
            "both %s and %s hold a member; choose one with an absolute --data-dir"
                .formatted(usual.toAbsolutePath(), other));
      }
      return config;
    }
    // An empty NAME.etcd is a new volume. Other names, such as "." or "tmp", exist in every image.
    if (!holdsMember(other) && !other.toString().endsWith(".etcd")) {
      return config;
    }
    LoggerFactory.getLogger(FallbackDataDirectory.class)
        .atWarn()
        .addKeyValue("data-dir", other.toString())
        .log("using a data directory outside the working directory; set --data-dir to this path");
    return withDirectories(config, other, fallback.resolve(config.walDir()));
  }

  private static boolean holdsMember(Path dataDir) {
    return !Files.notExists(dataDir.resolve("member")); // a directory that cannot be read may hold one
  }

  private static ServerConfig withDirectories(ServerConfig c, Path dataDir, Path walDir) {
    return new ServerConfig(
        c.name(), dataDir, walDir, c.walDirGiven(), c.listeners(), c.bootstrap(), c.raft(), c.backend(), c.limits(),
        c.compaction(), c.security(), c.auth(), c.logging(), c.audit(), c.monitoring(), c.tracing(), c.checks(),
        c.discovery(), c.gates(), c.maxLearners(), c.unsafeNoSync(), c.healing(), c.backup(),
        c.pendingFlags());
  }
}
