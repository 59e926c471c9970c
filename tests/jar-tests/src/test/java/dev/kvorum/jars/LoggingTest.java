package dev.kvorum.jars;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where the lines of the relocated code go, with each kind of logging on the application's class path.
class LoggingTest {
  /// Logs as the relocated server does. It uses reflection, because the types exist only in the finished jar.
  public static final class OneWarning {
    public static void main(String[] arguments) throws ReflectiveOperationException {
      Object logger =
          Class.forName("dev.kvorum.embed.log.Loggers").getMethod("getLogger", String.class).invoke(null, "raft");
      Class.forName("dev.kvorum.embed.internal.slf4j.Logger")
          .getMethod("warn", String.class, Throwable.class)
          .invoke(logger, "a {0} {} line", new IOException("the cause"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"slf4j-1 simple-1", "slf4j-2 simple-2"})
  void linesGoToAnSlf4jWithABackEnd(String libraries, @TempDir Path directory) throws Exception {
    assertThat(run(directory, libraries, "-Dunused"))
        .containsExactly("[main] WARN dev.kvorum.raft - a {0} {} line", "java.io.IOException: the cause");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "slf4j-1", "slf4j-2", "slf4j-2 simple-1"})
  void linesGoToTheJdkWithoutAWordFromAnSlf4jThatHasNoBackEnd(String libraries, @TempDir Path directory)
      throws Exception {
    assertWrittenByTheJdk(run(directory, libraries, "-Dunused"));
  }

  @Test
  void theProviderPropertyChoosesTheApplicationsBackEnd(@TempDir Path directory) throws Exception {
    assertThat(run(directory, "slf4j-2", "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider"))
        .allMatch(line -> line.startsWith("SLF4J(I): Attempting to load provider"));
  }

  @Test
  void theProviderPropertyMeansNothingToTheRelocatedSlf4j(@TempDir Path directory) throws Exception {
    assertWrittenByTheJdk(run(directory, "", "-Dslf4j.provider=com.example.Provider"));
  }

  private static void assertWrittenByTheJdk(List<String> lines) {
    assertThat(lines).containsExactly("WARNING dev.kvorum.raft a {0} {} line", "java.io.IOException: the cause");
  }

  /// The output, without stack frames.
  private static List<String> run(Path directory, String libraries, String option) throws Exception {
    List<Path> path = new ArrayList<>(List.of(Jars.of("client"), Jars.of("embed")));
    path.add(Path.of(OneWarning.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    if (!libraries.isEmpty()) {
      List.of(libraries.split(" ")).forEach(library -> path.add(Jars.logging(library)));
    }
    String format = "-Djava.util.logging.SimpleFormatter.format=%4$s %3$s %5$s%6$s";
    return Jvm.run(directory, option, format, "-cp", Jvm.path(path), OneWarning.class.getName()).stream()
        .filter(line -> !line.startsWith("\tat "))
        .toList();
  }
}
