package dev.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The rules for sources and documents that bytecode cannot show. `ArchitectureTest` has the others.
class TidyTest {
  private static final Path ROOT = Repository.root();

  /// ArchUnit does not see a synchronized block.
  @Test
  void theCoreModulesDoNotSynchronize() throws IOException {
    List<Path> core =
        Stream.of("raft", "bolt", "wal", "state", "member", "healing", "backup", "inspect")
            .map(Repository::module)
            .toList();
    List<Path> files = sources("main").stream().filter(file -> core.stream().anyMatch(file::startsWith)).toList();
    assertThat(matching(files, "(?m)^[^/\\n]*\\bsynchronized\\b")).isEmpty();
  }

  @Test
  void testsNeitherSleepNorHide() throws IOException {
    List<String> found = matching(sources("test"), "Thread\\." + "sleep|TimeUnit\\.\\w+\\.sleep|@" + "Disabled");
    // it gives the extension a disabled test as its input
    assertThat(found).containsExactly("libraries/junit/src/test/java/dev/kvorum/junit/LifecycleTest.java");
  }

  @Test
  void eachPageOfTheManualBeginsWithItsTitle() throws IOException {
    for (Path page : documents(ROOT.resolve("docs"))) {
      assertThat(Files.readAllLines(page).getFirst()).as(page.toString()).startsWith("# ");
    }
  }

  @Test
  void linksBetweenDocumentsLeadSomewhere() throws IOException {
    Pattern link = Pattern.compile("\\]\\((?!https?:|#|mailto:)([^)#\\s]+)(#[^)]*)?\\)");
    List<String> dead = new ArrayList<>();
    for (Path document : documents(ROOT)) {
      Matcher matcher = link.matcher(Files.readString(document));
      while (matcher.find()) {
        if (!Files.exists(document.resolveSibling(matcher.group(1)))) {
          dead.add(ROOT.relativize(document) + " -> " + matcher.group(1));
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  /// A table's first cell may be another hexadecimal ID.
  @Test
  void onlyTheFiguresAndTheListOfReleasesNameCommits() throws IOException {
    Pattern commit = Pattern.compile("[Cc]ommit `?[0-9a-f]{7,}|(?<!\n\\| )`(?=\\d*[a-f])[0-9a-f]{7,10}`");
    List<String> pages = new ArrayList<>();
    for (Path page : documents(ROOT)) {
      commit.matcher(Files.readString(page)).results().forEach(found -> pages.add(ROOT.relativize(page).toString()));
    }
    pages.removeIf("tests/released/README.md"::equals);
    assertThat(pages).containsExactly("docs/PERFORMANCE.md");
  }

  @Test
  void namesSayWhatThingsAre() throws IOException {
    assertThat(sources("main"))
        .noneMatch(file -> file.toString().matches(".*(Impl|Manager|Helpers?|Utils?|Base)\\.java"));
  }

  @Test
  void everyPackageHasAPage() throws IOException {
    assertThat(sources("main")).allMatch(file -> Files.exists(file.resolveSibling("package-info.java")));
  }

  private static List<Path> documents(Path directory) throws IOException {
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(TidyTest::isOurDocument).toList();
    }
  }

  private static boolean isOurDocument(Path path) {
    String relative = ROOT.relativize(path).toString();
    boolean isGenerated = relative.contains("target") || relative.startsWith("build/");
    return relative.endsWith(".md") && !isGenerated && !relative.startsWith(".git");
  }

  private static List<String> matching(List<Path> files, String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> found = new ArrayList<>();
    for (Path file : files) {
      if (pattern.matcher(Files.readString(file)).find()) {
        found.add(ROOT.relativize(file).toString());
      }
    }
    return found;
  }

  /// The Java files of all modules, without the plugin of the build.
  ///
  /// @param kind `main` or `test`
  private static List<Path> sources(String kind) throws IOException {
    List<Path> files = new ArrayList<>();
    Matcher module = Pattern.compile("<module>(?!checks)(.*)<").matcher(Files.readString(ROOT.resolve("pom.xml")));
    while (module.find()) {
      Path top = ROOT.resolve(module.group(1)).resolve("src").resolve(kind).resolve("java");
      if (Files.isDirectory(top)) {
        try (Stream<Path> walk = Files.walk(top)) {
          walk.filter(path -> path.toString().endsWith(".java")).forEach(files::add);
        }
      }
    }
    assertThat(files).isNotEmpty();
    return files;
  }
}
