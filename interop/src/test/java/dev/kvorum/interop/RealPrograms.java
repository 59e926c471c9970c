package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// etcd's own programs, as `interop/build-etcd` builds them, and the releases of Kvorum.
public final class RealPrograms {
  private static @Nullable Path directory;
  private static @Nullable Path tar;

  private RealPrograms() {}

  /// `KVORUM_TOOLS`, if that is set. Otherwise the first call brings the programs up to date.
  public static synchronized Path directory() {
    if (directory == null) {
      String given = System.getenv("KVORUM_TOOLS");
      directory = given == null || given.isEmpty() ? build("build-etcd") : Path.of(given);
    }
    return directory;
  }

  public static Program etcd() {
    return new Program("etcd", directory().resolve("etcd"));
  }

  /// The server in `KVORUM_RELEASE`, if that is set. Otherwise the first call builds it from the git history.
  public static Program lastRelease() {
    String given = System.getenv("KVORUM_RELEASE");
    Path bin = given == null || given.isEmpty() ? build("build-release") : Path.of(given);
    return new Program("release", bin.resolve("etcd"));
  }

  public static Program version030() {
    return new Program("0.3.0", build("build-release", "786c2581").resolve("etcd"));
  }

  /// The last release whose members tell nothing about their links and disks.
  public static Program version020() {
    return new Program("0.2.0", build("build-release", "156477a").resolve("etcd"));
  }

  private static Path build(String name, String... arguments) {
    String script = Repository.root().resolve("interop").resolve(name).toString();
    List<String> command = Stream.concat(Stream.of(script), Stream.of(arguments)).toList();
    return Path.of(Commands.run(command).lines().toList().getLast());
  }

  /// The archive that this build has made.
  public static Path archive() throws IOException {
    try (Stream<Path> files = Files.list(Repository.root().resolve("dist/target"))) {
      List<Path> archives = files.filter(file -> file.toString().endsWith(".tar.gz")).toList();
      assertThat(archives).as("archives in dist/target").hasSize(1);
      return archives.getFirst();
    }
  }

  /// The [#archive] without its compression, which takes seconds to undo. The tests of one JVM share the file.
  public static synchronized Path tar() throws IOException {
    if (tar == null) {
      Path file = Files.createTempFile("kvorum-", ".tar");
      file.toFile().deleteOnExit();
      tar = gunzip(archive(), file);
    }
    return tar;
  }

  static Path gunzip(Path from, Path to) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(from), 1 << 16)) {
      Files.copy(in, to, StandardCopyOption.REPLACE_EXISTING);
    }
    return to;
  }

  public static void unpackArchive(Path home) throws IOException {
    Commands.run("tar", "-xf", tar().toString(), "--strip-components=1", "-C", home.toString());
  }
}
