package dev.kvorum.interop;

import static dev.kvorum.interop.EtcdProcess.real;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Maintenance;
import dev.kvorum.testing.CiTier;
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
    static Served by(EtcdProcess server) {
      try (Etcd client = Etcd.connect(server.endpoint())) {
        return new Served(client.keys().run(Get.prefix("key")).keyValues(), client.maintenance().hashKeys(0));
      }
    }
  }

  private EtcdProcess start(List<String> program) throws Exception {
    return EtcdProcess.awaited(EtcdProcess.launch(program, directory));
  }

  private Path db() {
    return directory.resolve("data/member/snap/db");
  }

  /// About 6 MB, which is more than the block cache holds.
  private static void write(EtcdProcess server, int round) {
    try (Etcd client = Etcd.connect(server.endpoint())) {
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
      try (EtcdProcess server = start(round % 2 == 0 ? PortableMember.command() : real("etcd"))) {
        assertThat(kindOfLockOnDb()).isEqualTo(round % 2 == 0 ? "POSIX" : "FLOCK");
        if (served != null) {
          assertThat(Served.by(server)).as("round %d", round).isEqualTo(served);
        }
        write(server, round);
        served = Served.by(server);
        if (round == 0) {
          server.terminate(); // the other rounds end by SIGKILL
        }
      }
      assertSound();
    }
  }

  @Test
  void itRefusesADirectoryInUseAndChangesNoFile() throws Exception {
    for (List<String> owner : List.of(real("etcd"), EtcdProcess.server(), PortableMember.command())) {
      try (EtcdProcess server = start(owner)) {
        write(server, 0);
        Served served = Served.by(server);
        Path unfinished = Files.writeString(db().resolveSibling("db.tmp.1"), "the owner's");
        server.signal("STOP"); // so that the owner changes nothing either
        Map<Path, FileTime> before = modificationTimes();
        try (EtcdProcess second = EtcdProcess.launch(PortableMember.command(), directory)) {
          second.awaitOutput(IN_USE);
        }
        assertThat(modificationTimes()).as(owner.getFirst()).isEqualTo(before).containsKey(unfinished);
        server.signal("CONT");
        assertThat(Served.by(server)).isEqualTo(served);
      }
    }
  }

  @Test
  void binEtcdWaitsForItAndThenTakesOver() throws Exception {
    try (EtcdProcess portable = start(PortableMember.command())) {
      write(portable, 0); // the lock must outlast a defragmentation
      try (EtcdProcess second = EtcdProcess.launch(EtcdProcess.server(), directory)) {
        second.awaitOutput("db file is flocked by another process");
        write(portable, 1);
        Served served = Served.by(portable);
        portable.terminate();
        second.awaitReady();
        assertThat(Served.by(second)).isEqualTo(served);
      }
    }
  }

  /// etcd gets its `flock` on the db. The lock of the WAL stops it. The member is paused meanwhile: ADR 15 says
  /// what can happen to a member that commits at the same time.
  @Test
  void etcdEndsAtTheLockOfTheWalAndLeavesTheDataOfAPausedMemberIntact() throws Exception {
    Served served;
    try (EtcdProcess portable = start(PortableMember.command())) {
      write(portable, 0);
      served = Served.by(portable);
      portable.signal("STOP");
      try (EtcdProcess second = EtcdProcess.launch(real("etcd"), directory)) {
        second.awaitOutput("file already locked");
      }
    }
    assertSound();
    try (EtcdProcess again = start(PortableMember.command())) {
      assertThat(Served.by(again)).isEqualTo(served);
    }
  }

  private void assertSound() throws Exception {
    Process check = new ProcessBuilder(real("bbolt").getFirst(), "check", db().toString()).start();
    assertThat(check.getInputStream()).hasContent("OK");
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
