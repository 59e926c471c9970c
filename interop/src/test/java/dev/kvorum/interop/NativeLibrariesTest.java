package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The archive has the native libraries as their makers have published them.
@EnabledOnOs(value = OS.LINUX, disabledReason = "only the Linux archives have native libraries")
class NativeLibrariesTest {
  private static final Path DIST = Repository.root().resolve("dist");

  @Test
  void eachEqualsTheOneInAJarWithThePublishedChecksum() throws Exception {
    Set<String> unchecked = new TreeSet<>();
    Path lib = DIST.resolve("target/kvorum/lib");
    try (DirectoryStream<Path> shipped = Files.newDirectoryStream(lib, "*.so")) {
      shipped.forEach(library -> unchecked.add(library.getFileName().toString()));
    }
    assertThat(unchecked).hasSize(2);
    for (String line : Files.readAllLines(DIST.resolve("native-libraries.sha256"))) {
      Path jar = DIST.resolve("target/native").resolve(line.substring(line.lastIndexOf(' ') + 1));
      assertThat(jar).hasDigest("SHA-256", line.substring(0, line.indexOf(' ')));
      try (FileSystem published = FileSystems.newFileSystem(jar)) {
        for (String name : List.copyOf(unchecked)) {
          Path original = published.getPath("META-INF/native", name);
          if (Files.exists(original)) {
            assertThat(Files.mismatch(lib.resolve(name), original)).as(name).isNegative();
            unchecked.remove(name);
          }
        }
      }
    }
    assertThat(unchecked).isEmpty();
  }
}
