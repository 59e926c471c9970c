package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive names each library that it bundles, and has the text of that library's license.
class NoticesTest {
  private static final Path TARGET = Repository.root().resolve("dist/target");

  /// The archive's `LICENSE` is the text of the first, and the second asks for no notice.
  private static final Set<String> NEED_NO_FILE = Set.of("Apache-2.0", "MIT-0");

  private static final Pattern ROW = Pattern.compile("^(\\S+):(\\S+):(\\S+) \\| (.+) \\| ", Pattern.MULTILINE);
  private static final Pattern CONSOLE_LIBRARY = Pattern.compile("dev/kvorum/console/lib/([^/]+)/.+");

  @TempDir static Path home;

  private record Library(String group, String artifact, String version, String license) {
    String jarName() {
      return artifact + "-" + version + ".jar";
    }
  }

  @BeforeAll
  static void unpack() throws IOException {
    RealPrograms.unpackArchive(home);
  }

  private static List<Library> listed() throws IOException {
    return ROW.matcher(Files.readString(home.resolve("THIRD-PARTY.txt")))
        .results()
        .map(row -> new Library(row.group(1), row.group(2), row.group(3), row.group(4)))
        .toList();
  }

  private static List<Path> notices() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("share/licenses"))) {
      return files.toList();
    }
  }

  private static List<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }

  /// The bundled classes and console libraries that come neither from Kvorum nor from one of `libraries`.
  private static Set<String> unlisted(List<Library> libraries) throws IOException {
    Set<String> bundled = new TreeSet<>();
    for (String jar : List.of("kvorum.jar", "kvorum-s3.jar", "etcdctl.jar")) {
      for (String entry : entries(home.resolve("lib").resolve(jar))) {
        Matcher library = CONSOLE_LIBRARY.matcher(entry);
        if (library.matches()) {
          String artifact = library.group(1);
          bundled.add((artifact.equals("client-java-proto") ? "io.kubernetes:" : "org.webjars.npm:") + artifact);
        } else if (entry.endsWith(".class") && !entry.startsWith("dev/kvorum/")) {
          bundled.add(entry);
        }
      }
    }
    for (String jar : Files.readString(TARGET.resolve("libraries")).strip().split(File.pathSeparator, -1)) {
      if (libraries.stream().anyMatch(library -> Path.of(jar).endsWith(library.jarName()))) {
        entries(Path.of(jar)).forEach(bundled::remove);
      }
    }
    libraries.forEach(library -> bundled.remove(library.group() + ":" + library.artifact()));
    return bundled;
  }

  /// A notice is a directory with the name of the jar, or a text file with the first word of that name.
  private static List<String> withoutNotice(List<Path> notices) throws IOException {
    Set<String> names = notices.stream().map(path -> path.getFileName().toString()).collect(Collectors.toSet());
    return listed().stream()
        .filter(library -> !NEED_NO_FILE.contains(library.license()))
        .filter(library -> !names.contains(library.artifact() + "-" + library.version()))
        .map(Library::artifact)
        .filter(artifact -> !names.contains(artifact.replaceFirst("-.*", "") + ".txt"))
        .toList();
  }

  @Test
  void eachBundledLibraryIsListed() throws IOException {
    assertThat(unlisted(listed())).as("not in THIRD-PARTY.txt; see dist/pom.xml").isEmpty();
  }

  @Test
  void eachListedLibraryHasItsLicenseText() throws IOException {
    assertThat(withoutNotice(notices())).as("need a file in dist/share/licenses").isEmpty();
    assertThat(home.resolve("share/licenses/EPL-2.0/LICENSE.md")).content().contains("Eclipse Public License - v 2.0");
    assertThat(notices()).anyMatch(directory -> Files.exists(directory.resolve("NOTICE.txt")));
  }

  @Test
  void theDataThatALibraryBundlesUnderAnotherLicenseHasItsNotice() throws IOException {
    String list = "org/publicsuffix/list/effective_tld_names.dat";
    assertThat(entries(home.resolve("lib/kvorum-s3.jar"))).contains(list);
    assertThat(home.resolve("share/licenses/public-suffix-list.txt")).content().contains(list, "MPL/2.0");
  }

  @Test
  void aMissingRowOrTextIsFound() throws IOException {
    Set<String> dropped = Set.of("re2j", "preact");

    assertThat(unlisted(listed().stream().filter(library -> !dropped.contains(library.artifact())).toList()))
        .contains("com/google/re2j/Pattern.class", "org.webjars.npm:preact");
    assertThat(withoutNotice(notices().stream().filter(path -> !path.endsWith("re2j.txt")).toList()))
        .containsExactly("re2j");
  }
}
