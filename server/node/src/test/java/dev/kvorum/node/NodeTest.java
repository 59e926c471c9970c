package dev.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loops;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.node.log.Rotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTest {
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Loops loops = new ThreadLoops(1);
  private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();

  @AfterEach
  void nothingHasFailed() {
    assertThat(failures).isEmpty();
  }

  /// The workers are left out: they belong to [#loops].
  private List<Thread> newThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !threadsBefore.contains(thread) && !thread.getName().startsWith("worker-"))
        .toList();
  }

  private void assertNoThreadIsLeft() throws InterruptedException {
    for (Thread thread : newThreads()) {
      assertThat(thread.join(Duration.ofSeconds(30))).as(thread.getName()).isTrue();
    }
  }

  private NodeEnvironment onMachineDisk() {
    return new NodeEnvironment(
        RealWorld.create(Disks.ofThisMachine(), loops, Failpoints.NONE), new MemoryBudget(1 << 20), loops.workers(),
        new EtcdMetrics(), new NoLinks(), CallTracer.NONE, (what, cause) -> failures.add(cause));
  }

  @Test
  void withoutLockWaitADirectoryInUseIsAnErrorThatNamesIt(@TempDir Path directory) throws Exception {
    MemberConfig member = MemberConfig.of("m", directory);
    NodeSettings settings = NodeSettings.of(member).withoutLockWait();
    try (Node first = Node.start(settings, onMachineDisk(), FirstStart.founding(member))) {
      first.whenReady().get(30, TimeUnit.SECONDS);
      assertThatIOException()
          .isThrownBy(() -> Node.start(settings, onMachineDisk(), FirstStart.founding(member)))
          .withMessage("data directory " + directory + " is in use by another member or program");
      assertThat(first.member().isLeader()).isTrue();
    }
    assertNoThreadIsLeft();
  }

  /// The portable disk cannot see etcd's lock on the db if etcd runs in another container.
  @Test
  void aLockedWalIsEnoughToRefuseADirectoryBeforeAnythingIsChanged(@TempDir Path directory) throws Exception {
    MemberConfig member = MemberConfig.of("m", directory);
    NodeSettings settings = NodeSettings.of(member).withoutLockWait();
    Node.start(settings, onMachineDisk(), FirstStart.founding(member)).close();
    Path unfinished = Files.createFile(member.snapDir().resolve("db.tmp.0"));
    Path segment = member.walDir().resolve("0000000000000000-0000000000000000.wal");
    try (DiskFile held = Disks.ofThisMachine().open(segment, Disk.OpenMode.WRITE)) {
      assertThat(held.tryRecordLock()).isTrue();
      assertThatIOException()
          .isThrownBy(() -> Node.start(settings, onMachineDisk(), FirstStart.founding(member)))
          .withMessageContaining("is in use");
    }
    assertThat(unfinished).exists();
  }

  @Test
  void aDataDirectoryInMemoryIsNotCreatedOnTheMachine(@TempDir Path parent) throws Exception {
    Disk disk = new MemoryDisk();
    Path path = parent.resolve("data");
    DataDirectory.inspect(disk, path).makeWritable();
    disk.createDirectories(path.resolve("member"));
    DataDirectory found = DataDirectory.inspect(disk, path);
    found.makeWritable();
    assertThat(found.initialized()).isTrue();
    assertThat(path).doesNotExist();
  }

  @Test
  void aFailedStartLeavesNoThread(@TempDir Path directory) throws Exception {
    NodeSettings defaults = NodeSettings.of(MemberConfig.of("m", directory.resolve("data")));
    NodeSettings.Audit audit = new NodeSettings.Audit(directory.resolve("audit.log"), Rotation.DEFAULT);
    NodeSettings settings =
        new NodeSettings(defaults.member(), defaults.auth(), audit, null, null, defaults.calls(), false, true);
    assertThatIOException()
        .isThrownBy(
            () ->
                Node.start(
                    settings,
                    onMachineDisk(),
                    () -> {
                      throw new IOException("no cluster");
                    }))
        .withMessage("no cluster");
    assertThat(audit.file()).exists();
    assertNoThreadIsLeft();
  }
}
