package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The programs of this build without the classes of `env-linux` and without native libraries, as macOS runs them.
class WithoutLinuxTest {
  @TempDir Path home;

  /// JUnit warns of a link that leaves the temporary directory.
  @AfterEach
  void unlinkRuntime() throws IOException {
    Files.deleteIfExists(home.resolve("runtime"));
  }

  @Test
  void theServerAndTheToolsWork() throws IOException {
    install();
    Program server = new Program("without env-linux", home.resolve("bin/etcd"));
    String snapshot = home.resolve("snapshot.db").toString();
    try (Cluster cluster = Cluster.start(home.resolve("members"), List.of(server))) {
      Node member = cluster.leader();
      String at = "--endpoints=" + member.clientUrl();
      assertThat(Files.readString(member.log())).containsOnlyOnce("this platform is for development only");
      assertThat(etcdctl(at, "put", "key", "value")).isEqualTo("OK\n");
      assertThat(etcdctl(at, "lock", "name", "--", "sh", "-c", "echo $ETCD_LOCK_KEY")).startsWith("name/");
      assertThat(etcdctl(at, "snapshot", "save", snapshot)).contains("Snapshot saved");
    }
    Path restored = home.resolve("restored");
    Commands.run(home + "/bin/etcdutl", "snapshot", "restore", snapshot, "--data-dir=" + restored);
    assertThat(Commands.run(home + "/bin/bolt", "check", restored + "/member/snap/db")).isEqualTo("OK\n");
  }

  private String etcdctl(String... words) {
    List<String> command = new ArrayList<>(List.of(home + "/bin/etcdctl", "--dial-timeout=30s"));
    command.add("--command-timeout=30s");
    command.addAll(List.of(words));
    return Commands.run(command);
  }

  private void install() throws IOException {
    Path built = Repository.root().resolve("dist/target/kvorum").toRealPath();
    Commands.run("cp", "-R", built.resolve("bin").toString(), home.toString());
    Files.createSymbolicLink(home.resolve("runtime"), built.resolve("runtime"));
    Files.createDirectory(home.resolve("lib"));
    for (String file : List.of("lib/kvorum.jar", "lib/jvm.sh", "lib/limits.sh", "lib/server.sh", "lib/version")) {
      Files.copy(built.resolve(file), home.resolve(file));
    }
    try (FileSystem jar = FileSystems.newFileSystem(home.resolve("lib/kvorum.jar"));
        Stream<Path> classes = Files.list(jar.getPath("dev/kvorum/env/linux"))) {
      for (Path each : classes.toList()) {
        Files.delete(each);
      }
    }
  }
}
