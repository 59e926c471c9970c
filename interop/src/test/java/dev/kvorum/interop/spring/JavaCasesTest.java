package dev.kvorum.interop.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Commands;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.SharedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// The programs in `../shared/cases/java`, each of which once showed a bug of the libraries inside an application.
@LongTier
class JavaCasesTest {
  @TestFactory
  List<DynamicTest> eachProgramIsRight() throws IOException {
    Path cases = SharedData.require("cases/java");
    String version =
        Files.readString(Repository.root().resolve("pom.xml")).replaceFirst("(?s).*<revision>(.*?)<.*", "$1");
    try (Stream<Path> files = Files.list(cases)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .sorted()
          .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> run(cases, file, version)))
          .toList();
    }
  }

  private static void run(Path cases, Path program, String version) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String script = cases.resolve("run.sh").toString();
    String output =
        Commands.run("env", "KVORUM_VERSION=" + version, "JAVA25=" + java, "bash", script, program.toString());
    assertThat(output.lines().toList().getLast()).startsWith("right: ");
  }
}
