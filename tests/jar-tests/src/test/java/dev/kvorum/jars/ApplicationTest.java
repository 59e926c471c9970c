package dev.kvorum.jars;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs the program in `src/test/resources/application` with nothing but the published jars.
class ApplicationTest {
  private static final List<String> RESULTS = List.of("result: FAILED_PRECONDITION", "result: hello");

  private static final Path CLASSES = Repository.module("jar-tests").resolve("target/application");
  private static final List<Path> JARS = List.of(Jars.of("client"), Jars.of("embed"));

  @BeforeAll
  static void compileAsAModuleWithoutWarnings(@TempDir Path directory) throws IOException {
    Path main = Repository.module("jar-tests").resolve("src/test/resources/application/Main.java");
    Path descriptor = directory.resolve("module-info.java");
    Files.writeString(descriptor, "module application { requires dev.kvorum.embed; }");
    int status =
        ToolProvider.findFirst("javac").orElseThrow()
            .run(
                System.out, System.err, "--release", "21", "-Xlint:all", "-Werror", "-p", Jvm.path(JARS),
                "-cp", directory.toString(), "-d", CLASSES.toString(), descriptor.toString(), main.toString());
    assertThat(status).isZero();
  }

  /// Each of these properties would make a Netty fail or the JVM warn.
  @Test
  void onTheClassPathTheJvmPrintsNoWarningAndNettysPropertiesAreIgnored(@TempDir Path directory) throws Exception {
    List<String> output =
        Jvm.run(
            directory, "-Dio.netty.noUnsafe=false", "-Dio.netty.maxDirectMemory=1", "-Dio.netty.allocator.type=none",
            "-Djava.util.logging.SimpleFormatter.format=log %4$s %3$s %5$s%n",
            "-cp", Jvm.path(JARS) + ":" + CLASSES, "application.Main");

    assertThat(output).filteredOn(line -> !line.startsWith("log ")).isEqualTo(RESULTS);
    assertThat(output).noneMatch(line -> line.contains("netty") || line.contains("simple token"));
    assertThat(output)
        .filteredOn(line -> line.startsWith("log INFO "))
        .anyMatch(line -> line.matches("log INFO dev.kvorum.raft \\[orders] raft.node: \\w+ elected leader .*"))
        .allMatch(line -> line.matches("log INFO dev.kvorum.(raft|embed\\S+) .*"));
  }

  /// With native access, the member uses the relocated `env-linux`.
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the Linux disk")
  void onTheModulePathTheLinesReachTheApplicationsSlf4j(@TempDir Path directory) throws Exception {
    String logging = Jvm.path(List.of(Jars.logging("slf4j-2"), Jars.logging("simple-2")));
    List<String> output =
        Jvm.run(
            directory, "--enable-native-access=dev.kvorum.embed", "-Xlog:class+load:file=classes",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=debug", "--add-modules=org.slf4j",
            "-p", Jvm.path(JARS) + ":" + CLASSES + ":" + logging, "-m", "application/application.Main");

    assertThat(output).containsSubsequence(RESULTS).noneMatch(line -> line.startsWith("WARNING: "));
    assertThat(output).anyMatch(line -> line.matches(".* DEBUG dev.kvorum.* \\[orders] opened backend db path=.*"));
    assertThat(directory.resolve("classes")).content().contains(".internal.env.linux.LinuxFile ");
  }
}
