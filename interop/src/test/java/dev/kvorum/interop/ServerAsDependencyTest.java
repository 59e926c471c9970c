package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A Maven project that depends on `dev.kvorum:server` does not inherit our `dependencyManagement`.
class ServerAsDependencyTest {
  @Test
  void aDependentProjectGetsTheVersionsOfTheArchiveAndNoLogBackend() throws IOException {
    assertThat(librariesOf("interop/dependent"))
        .anyMatch(name -> name.startsWith("protobuf-java-"))
        .noneMatch(name -> name.startsWith("logback-"))
        .isSubsetOf(librariesOf("dist"));
  }

  @Test
  void aDependentProjectAndTheArchiveGetTheLinuxDiskAndNoSimulatedDisk() throws IOException {
    for (String module : List.of("interop/dependent", "dist")) {
      assertThat(classPathOf(module)).contains("env-linux").doesNotContain("sim-disk");
    }
  }

  private static String classPathOf(String module) throws IOException {
    return Files.readString(Repository.root().resolve(module).resolve("target/classpath")).strip();
  }

  /// The jar of `client` contains the classes of `api`.
  @Test
  void neitherADependentProjectNorTheArchiveGetsThePackagesOfApiTwice() throws IOException {
    for (String module : List.of("interop/dependent", "dist")) {
      assertThat(Repository.root().resolve(module).resolve("target/classpath"))
          .content()
          .containsPattern("/client-[^/]*\\.jar")
          .doesNotContainPattern("/(core|kvorum)/api/");
    }
  }

  /// The file names, with their versions, of the jars that Maven resolved for a module. Our own jars are left out.
  private static List<String> librariesOf(String module) throws IOException {
    return Stream.of(classPathOf(module).split(File.pathSeparator))
        .map(File::new)
        .filter(jar -> !"target".equals(jar.getParentFile().getName()) && !jar.getPath().contains("/dev/kvorum/"))
        .map(File::getName)
        .toList();
  }
}
