package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive that this build made, unpacked outside the checkout and used through its own programs alone.
class ArchiveSmokeTest {
  @TempDir Path directory;

  @Test
  void threeMembersKeepAKeyWhenTheLeaderIsKilledAndComesBack() throws IOException {
    RealPrograms.unpackArchive(directory);
    Program server = new Program("the archive", directory.resolve("bin/etcd"));

    try (Cluster cluster = Cluster.start(directory.resolve("members"), Collections.nCopies(3, server))) {
      Node leader = cluster.leader();
      assertThat(etcdctl(leader, "put", "before", "1")).isEqualTo("OK\n");
      leader.kill();
      assertThat(etcdctl(cluster.leader(), "put", "during", "2")).isEqualTo("OK\n");
      leader.start();
      leader.awaitReady();
      for (Node member : cluster.nodes()) {
        assertThat(etcdctl(member, "get", "--prefix", "")).as(member.name()).isEqualTo("before\n1\nduring\n2\n");
      }

      String snapshot = directory.resolve("snapshot.db").toString();
      assertThat(etcdctl(leader, "snapshot", "save", snapshot)).contains("Snapshot saved");
      assertThat(Commands.run(directory.resolve("bin/etcdutl").toString(), "snapshot", "status", "-w=json", snapshot))
          .contains("\"totalKey\":2,");
    }
  }

  /// Repeats a command that an election made fail. Any other failure ends the test.
  private String etcdctl(Node member, String... words) {
    List<String> command = new ArrayList<>(List.of(directory.resolve("bin/etcdctl").toString()));
    command.addAll(List.of("--endpoints=" + member.clientUrl(), "--dial-timeout=30s", "--command-timeout=30s"));
    command.addAll(List.of(words));
    return Await.value(
        String.join(" ", command) + " succeeds",
        () -> {
          try {
            return Commands.run(command);
          } catch (IllegalStateException e) {
            if (String.valueOf(e.getMessage()).matches("(?s).*etcdserver: .*(leader|timed out).*")) {
              return null;
            }
            throw e;
          }
        });
  }
}
