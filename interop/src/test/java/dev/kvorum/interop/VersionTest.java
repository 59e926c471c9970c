package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Commands;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The property `revision` of the top `pom.xml` is the version. All other places agree with it.
class VersionTest {
  private static final Path ROOT = Repository.root();

  private static String version() throws IOException {
    return found("<revision>(.*)</revision>", "pom.xml").getFirst();
  }

  private static List<String> found(String regex, String file) throws IOException {
    Pattern pattern = Pattern.compile(regex, Pattern.MULTILINE);
    return pattern.matcher(Files.readString(ROOT.resolve(file))).results().map(match -> match.group(1)).toList();
  }

  @Test
  void theServerPrintsIt() throws IOException {
    assertThat(Commands.run(ROOT.resolve("dist/target/kvorum/bin/etcd").toString(), "--version"))
        .startsWith("etcd Version: ")
        .endsWith("\nKvorum Version: " + version() + "\n");
  }

  @Test
  void theChangelogBeginsWithIt() throws IOException {
    assertThat(found("^## (\\S+)", "CHANGELOG.md").getFirst()).isEqualTo(version().replace("-SNAPSHOT", ""));
  }

  /// These files are read without Kvorum's build, so they have to quote the version.
  @ParameterizedTest
  @CsvSource({
    "README.md, <version>(.*)<",
    "docs/java/artifacts.md, <version>(.*)<",
    "dist/chart/Chart.yaml, ^(?:v|appV)ersion: (.*)",
    "examples/pom.xml, <kvorum.version>(.*)<",
    "examples/spring-boot/pom.xml, <kvorum.version>(.*)<",
    "examples/spring-cloud/pom.xml, <kvorum.version>(.*)<",
    "interop/dependent/pom.xml, ^  <version>(.*)<"
  })
  void aQuotationIsUpToDate(String file, String regex) throws IOException {
    assertThat(found(regex, file)).as(file).containsOnly(version());
  }
}
