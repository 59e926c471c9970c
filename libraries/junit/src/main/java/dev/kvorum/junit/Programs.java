package dev.kvorum.junit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/// Finds executable files.
final class Programs {
  static final boolean IS_WINDOWS = File.separatorChar == '\\';

  /// The directory of each unpacked archive. It lasts as long as this JVM.
  private static final Map<Path, Path> UNPACKED = new ConcurrentHashMap<>();

  private Programs() {}

  /// The server that `setting` names: a program, a name on the `PATH`, or a release of Kvorum or etcd as a directory or
  /// a `.tar.gz` file.
  ///
  /// @throws ExtensionConfigurationException if there is none
  static Path find(String setting) {
    Path path = Path.of(setting).toAbsolutePath();
    Optional<Path> program;
    if (Files.isRegularFile(path) && setting.endsWith(".tar.gz")) {
      program = children(UNPACKED.computeIfAbsent(path, Programs::unpack)).stream()
          .flatMap(release -> inRelease(release).stream())
          .findFirst();
    } else if (Files.isDirectory(path)) {
      program = inRelease(path);
    } else {
      program = executable(path);
    }
    if (program.isEmpty() && Path.of(setting).getParent() == null) {
      program = onPath(setting, System.getenv("PATH")).stream().findFirst();
    }
    return program.orElseThrow(
        () ->
            new ExtensionConfigurationException(
                ServerChoice.SERVER + "=" + setting + " names no executable etcd (looked at " + path + "): set it to"
                    + " embedded, to child, or to the path of an etcd program, a release's directory or its .tar.gz"));
  }

  private static Optional<Path> inRelease(Path directory) {
    return executable(directory.resolve("bin/etcd")).or(() -> executable(directory.resolve("etcd")));
  }

  private static Path unpack(Path archive) {
    Workspace workspace = Workspace.create();
    try {
      Process tar =
          new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", workspace.directory().toString())
              .redirectErrorStream(true)
              .start();
      String output = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (tar.onExit().join().exitValue() != 0) {
        throw new IOException(output.strip());
      }
      return workspace.directory();
    } catch (IOException e) {
      workspace.close();
      throw new UncheckedIOException("tar cannot unpack " + archive + ": " + e.getMessage(), e);
    }
  }

  /// `file`, or on Windows `file.exe`, if it is executable.
  static Optional<Path> executable(Path file) {
    return (IS_WINDOWS ? Stream.of(Path.of(file + ".exe"), file) : Stream.of(file))
        .filter(each -> Files.isRegularFile(each) && Files.isExecutable(each))
        .findFirst();
  }

  /// All programs of this name in the directories of `searchPath`, in its order.
  static List<Path> onPath(String name, @Nullable String searchPath) {
    List<Path> programs = new ArrayList<>();
    for (String directory : searchPath == null ? new String[0] : searchPath.split(File.pathSeparator)) {
      path(directory).flatMap(path -> executable(path.resolve(name))).ifPresent(programs::add);
    }
    return programs;
  }

  /// Empty if `text` is missing or not a valid path, as values from the environment can be.
  static Optional<Path> path(@Nullable String text) {
    try {
      return text == null || text.isBlank() ? Optional.empty() : Optional.of(Path.of(text.strip()).toAbsolutePath());
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /// Sorted. Empty if the directory cannot be read.
  static List<Path> children(Path directory) {
    try (Stream<Path> children = Files.list(directory)) {
      return children.sorted().toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
