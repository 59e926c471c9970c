package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Maintenance;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member on the portable disk, etcd and `bin/etcd`, on one data directory.
@CiTier
@Timeout(300)
class PortableDiskTest {
  private static final String IN_USE = "is in use by another member or program";

  @TempDir Path directory;

  /// What a server answers: all keys with their revisions, and the hash of the history.
  private record Served(List<KeyValue> keys, Maintenance.KeysHash hash) {
    static Served by(Node server) {
      try (Etcd client = Etcd.connect(server.clientUrl())) {
        return new Served(client.keys().run(Get.prefix("key")).keyValues(), client.maintenance().hashKeys(0));
      }
    }
  }

  private Node start(Program program) {
    return Node.alone(program, directory).serve();
  }

  /// Starts a second server on the same data, and does not wait.
  private Node launch(Program program) {
    Node node = Node.alone(program, directory.resolve("second"), "--data-dir=" + directory.resolve("data"));
    node.start();
    return node;
  }

  private Path db() {
    return directory.resolve("data/member/snap/db");
  }

  /// About 6 MB, which is more than the block cache holds.
  private static void write(Node server, int round) {
    try (Etcd client = Etcd.connect(server.clientUrl())) {
      long revision = 0;
      for (int i = 0; i < 200; i++) {
        revision = client.keys().put("key" + i % 150, (round + "/" + i + " ").repeat(i % 10 * 1_100)).revision();
      }
      client.keys().delete("key" + round);
      client.keys().compact(revision - 20, true);
      client.maintenance().defragment();
      client.keys().put("key-after-defragmentation", "round " + round);
    }
  }

  @Test
  void etcdServesWhatItWroteAndItServesWhatEtcdWrote() throws Exception {
    Served served = null;
    for (int round = 0; round < 4; round++) {
      try (Node server = start(round % 2 == 0 ? PortableMember.program() : RealPrograms.etcd())) {
        assertThat(kindOfLockOnDb()).isEqualTo(round % 2 == 0 ? "POSIX" : "FLOCK");
        if (served != null) {
          assertThat(Served.by(server)).as("round %d", round).isEqualTo(served);
        }
        write(server, round);
        served = Served.by(server);
        if (round == 0) {
          server.stop(); // the other rounds end by SIGKILL
        }
      }
      assertSound();
    }
  }

  @Test
  void itRefusesADirectoryInUseAndChangesNoFile() throws Exception {
    for (Program owner : List.of(RealPrograms.etcd(), Program.underTest(), PortableMember.program())) {
      try (Node server = start(owner)) {
        write(server, 0);
        Served served = Served.by(server);
        Path unfinished = Files.writeString(db().resolveSibling("db.tmp.1"), "the owner's");
        server.pause(); // so that the owner changes nothing either
        Map<Path, FileTime> before = modificationTimes();
        try (Node second = launch(PortableMember.program())) {
          second.awaitOutput(IN_USE);
        }
        assertThat(modificationTimes()).as(owner.name()).isEqualTo(before).containsKey(unfinished);
        server.resume();
        assertThat(Served.by(server)).isEqualTo(served);
      }
    }
  }

  @LongTier
  @Test
  void binEtcdWaitsForItAndThenTakesOver() throws Exception {
    try (Node portable = start(PortableMember.program())) {
      write(portable, 0); // the lock must outlast a defragmentation
      try (Node second = launch(Program.underTest())) {
        second.awaitOutput("db file is flocked by another process");
        write(portable, 1);
        Served served = Served.by(portable);
        portable.stop();
        second.awaitOutput(Node.READY);
        assertThat(Served.by(second)).isEqualTo(served);
      }
    }
  }

  /// etcd gets its `flock` on the db. The lock of the WAL stops it. The member is paused meanwhile: ADR 15 says
  /// what can happen to a member that commits at the same time.
  @LongTier
  @Test
  void etcdEndsAtTheLockOfTheWalAndLeavesTheDataOfAPausedMemberIntact() throws Exception {
    Served served;
    try (Node portable = start(PortableMember.program())) {
      write(portable, 0);
      served = Served.by(portable);
      portable.pause();
      try (Node second = launch(RealPrograms.etcd())) {
        second.awaitOutput("file already locked");
      }
    }
    assertSound();
    try (Node again = start(PortableMember.program())) {
      assertThat(Served.by(again)).isEqualTo(served);
    }
  }

  private void assertSound() throws Exception {
    String bbolt = RealPrograms.directory().resolve("bbolt").toString();
    assertThat(Commands.run(bbolt, "check", db().toString())).isEqualTo("OK\n");
  }

  /// `POSIX` for a `fcntl` lock, or `FLOCK`.
  private String kindOfLockOnDb() throws IOException {
    String inode = ":" + Files.getAttribute(db(), "unix:ino") + " ";
    return Files.readAllLines(Path.of("/proc/locks")).stream()
        .filter(line -> line.contains(inode))
        .map(line -> line.split(" +")[1])
        .collect(Collectors.joining(" "));
  }

  private Map<Path, FileTime> modificationTimes() throws IOException {
    Map<Path, FileTime> times = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory.resolve("data/member"))) {
      for (Path path : paths.toList()) {
        times.put(path, Files.getLastModifiedTime(path));
      }
    }
    return times;
  }
}
