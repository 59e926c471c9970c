package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.kvorum.junit.ChildMessage.Kind;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs and child JVMs that fail, and a test JVM that is killed. The module `interop` tests real programs.
class ProcessesTest {
  private static final ClusterSpec ONE_MEMBER = ClusterSpec.of(1, List.of(), false);

  private static Path script(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, "#!/bin/sh\n" + text + "\n").toFile().setExecutable(true)).isTrue();
    return file;
  }

  @Test
  void aProgramThatFailsShowsItsOutputAndLeavesNoDirectory(@TempDir Path directory) throws IOException {
    Path program = script(directory.resolve("etcd"), "echo \"${2#*=}\" >>\"$0.starts\"; echo broken >&2; exit 3");

    assertThatIllegalStateException()
        .isThrownBy(() -> ProgramBackend.start(program, ONE_MEMBER))
        .withMessageContainingAll("member default ended with status 3", program + " --name=default", "broken");

    List<String> dataDirectories = Files.readAllLines(directory.resolve("etcd.starts"));
    assertThat(dataDirectories).hasSize(1);
    assertThat(Path.of(dataDirectories.get(0)).getParent()).doesNotExist();
  }

  @Test
  void aStartIsRepeatedIfAPortIsInUse(@TempDir Path directory) throws IOException {
    Path program =
        script(directory.resolve("etcd"), "echo $3 >>\"$0.starts\"; echo bind: address already in use; exit 1");

    assertThatIllegalStateException().isThrownBy(() -> ProgramBackend.start(program, ONE_MEMBER));

    assertThat(Files.readAllLines(directory.resolve("etcd.starts"))).hasSize(3);
  }

  @Test
  void aReleaseIsADirectoryOrAnArchive(@TempDir Path directory) throws Exception {
    Path ours = script(directory.resolve("kvorum-1/bin/etcd"), "# ours");
    Path theirs = script(directory.resolve("etcd-v3/etcd"), "# theirs");
    Process tar = new ProcessBuilder("tar", "-czf", "k.tar.gz", "kvorum-1").directory(directory.toFile()).start();
    assertThat(tar.waitFor()).isZero();

    assertThat(Programs.find(directory.resolve("kvorum-1").toString())).isEqualTo(ours);
    assertThat(Programs.find(directory.resolve("etcd-v3").toString())).isEqualTo(theirs);
    assertThat(Programs.find(directory.resolve("k.tar.gz").toString())).hasSameTextualContentAs(ours).isExecutable();
  }

  @Test
  void aChildThatEndsReportsItsOutputAndIsReplaced(@TempDir Path home) throws IOException {
    script(home.resolve("bin/java"), "read -r request; echo out of memory >&2; exit 3");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"21\"");
    ChildJvm child = ChildJvm.shared(home.toString());

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatIllegalStateException()
          .isThrownBy(() -> ChildBackend.start(child, ONE_MEMBER))
          .withMessageContainingAll("the child JVM", "ended with status 3", "out of memory");
    }

    assertThat(ChildJvm.shared(home.toString())).isNotSameAs(child);
  }

  @Test
  void aMessageCarriesAnyText() {
    ChildMessage message = new ChildMessage(7, Kind.DONE, List.of("", "a b+c\n%ü", ""));

    assertThat(ChildMessage.parse(message.toLine())).contains(message);
    assertThat(ChildMessage.parse("[0.001s][warning][os] text of the JVM")).isEmpty();
    assertThat(ChildMessage.parse("kvorum-junit 7")).isEmpty();
  }

  /// A test JVM with a child JVM and a program. It prints its directory, and waits to be killed.
  static final class TestJvm {
    public static void main(String[] arguments) throws IOException {
      ChildBackend.start(ChildJvm.shared(null), ONE_MEMBER);
      Workspace workspace = Workspace.create();
      workspace.start(new ProcessBuilder("sleep", "600"));
      System.out.println(workspace.directory());
      System.in.read();
    }
  }

  @Test
  void nothingOutlivesATestJvmThatIsKilled() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process jvm =
        new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), TestJvm.class.getName())
            .redirectErrorStream(true)
            .start();
    List<ProcessHandle> started;
    Path directory;
    try {
      directory =
          jvm.inputReader(StandardCharsets.UTF_8)
              .lines()
              .filter(line -> line.startsWith("/") && line.contains("kvorum-junit-"))
              .map(Path::of)
              .findFirst()
              .orElseThrow();
      assertThat(directory).exists();
      started = jvm.children().toList();
    } finally {
      jvm.toHandle().destroyForcibly();
    }

    assertThat(started).as("the child JVM, the watchdog and the program").hasSize(3);
    for (ProcessHandle process : started) {
      // A process that nobody has reaped is alive for Java, but has no command.
      Await.until("the end of " + process.info(), () -> !process.isAlive() || process.info().command().isEmpty());
    }
    assertThat(directory).doesNotExist();
  }
}
