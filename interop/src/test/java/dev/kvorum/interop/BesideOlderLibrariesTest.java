package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our Java client in an application on Java 17 that has jetcd and its own gRPC, Netty and protobuf.
@CiTier
class BesideOlderLibrariesTest {
  @TempDir Path directory;

  @Test
  void theClientWorksOnJava17BesideJetcdAndItsOlderLibraries() throws IOException {
    Optional<Path> java = java17();
    assumeTrue(java.isPresent(), "no JDK 17: not in JAVA_HOME_17_X64, nor in /usr/lib/jvm");
    Path target = Repository.root().resolve("interop/beside/target");
    try (Node etcd = Node.alone(Program.underTest(), directory).serve()) {
      String classPath = target.resolve("beside.jar") + ":" + target.resolve("lib") + "/*";
      String output =
          Commands.run(
              java.get().toString(), "-XX:TieredStopAtLevel=1", "-cp", classPath, "dev.kvorum.beside.Main",
              etcd.clientUrl());
      assertThat(output).contains("Java 17", "grpc-api-1.60", "protobuf-java-3.24", "netty-buffer-4.1");
    }
  }

  private static Optional<Path> java17() throws IOException {
    List<Path> homes;
    Path installed = Path.of("/usr/lib/jvm");
    try (Stream<Path> found = Files.isDirectory(installed) ? Files.list(installed) : Stream.empty()) {
      homes = found.filter(home -> home.getFileName().toString().contains("17")).toList();
    }
    return Stream.concat(
            Stream.ofNullable(System.getenv("JAVA_HOME_17_X64")).map(Path::of), homes.stream())
        .map(home -> home.resolve("bin/java"))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
