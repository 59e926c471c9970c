package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Data directories that released versions left, kept beside the repository; skipped where they are absent.
class ReleasedDataTest {
  private static final Path RELEASED = Path.of("../../../shared/released");
  private static final Pattern COUNT = Pattern.compile("\"count\":(\\d+)");

  @TempDir
  private Path directory;

  @Test
  void eachReleasesDataIsReadWholeAndDefragmentedWithoutLoss() throws Exception {
    assumeTrue(Files.isDirectory(RELEASED), () -> RELEASED + " is absent");
    List<Path> archives;
    try (Stream<Path> files = Files.walk(RELEASED)) {
      archives = files.filter(file -> file.toString().endsWith(".tar.xz")).sorted().toList();
    }
    assertThat(archives).isNotEmpty();
    for (Path archive : archives) {
      Path data = Files.createDirectory(directory.resolve("data" + archives.indexOf(archive)));
      int status = new ProcessBuilder("tar", "-xf", archive.toString(), "-C", data.toString()).start().waitFor();
      assertThat(status).as(archive.toString()).isZero();
      Path db = data.resolve("member/snap/db");
      String hash = Run.of("hashkv", db).out();
      assertThat(Run.of("snapshot", "status", db, "-w=json").out()).contains("\"version\":\"3.7.0\"");
      assertThat(Run.of("recover", "--data-dir", data).out()).contains("is alone in its cluster already");
      assertThat(Run.of("defrag", "--data-dir", data).status()).isZero();
      assertThat(Run.of("hashkv", db).out()).isEqualTo(hash);
      if (archive.endsWith("clean.tar.xz")) { // of a killed one some keys are in the log alone
        assertThat(Run.of("snapshot", "status", db, "-w=json").out()).contains("\"totalKey\":" + keys(archive) + ",");
      }
    }
  }

  private static String keys(Path archive) throws Exception {
    Path listed = archive.resolveSibling(archive.getFileName().toString().replace(".tar.xz", ".json"));
    Matcher count = COUNT.matcher(Files.readString(listed));
    assertThat(count.find()).isTrue();
    return count.group(1);
  }
}
