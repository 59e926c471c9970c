package dev.kvorum.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleFilesTest {
  @Test
  void onlySmallFilesStayInMemory(@TempDir Path directory) throws IOException {
    Path jar = directory.resolve("console.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("dev/kvorum/console/small.js"));
      zip.write(new byte[1_000]);
      zip.putNextEntry(new ZipEntry("dev/kvorum/console/large.js"));
      zip.write(new byte[100_000]);
    }
    try (URLClassLoader resources = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      ConsoleFiles files = new ConsoleFiles(resources);

      assertThat(files.read("small.js")).isNotNull().isSameAs(files.cached("small.js"));
      assertThat(files.read("large.js")).isNotNull();
      assertThat(files.cached("large.js")).isNull();
    }
  }
}
