package dev.kvorum.member;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Disks;
import dev.kvorum.member.config.IndexFileOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.keys.IndexFile;
import dev.kvorum.state.keys.IndexOrigin;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexFileJobTest {
  @TempDir Path directory;

  /// A file after two changes, and no second one for an hour.
  private MemberConfig config() {
    IndexFileOptions options = new IndexFileOptions(2, TimeUnit.HOURS.toNanos(1), 1);
    return LiveMember.config(directory).withBackend(backend -> backend.withCommitOperations(1).withIndexFile(options));
  }

  private void awaitFile() {
    Await.until("an index file", () -> Files.exists(config().indexFile()));
  }

  private IndexOrigin origin() throws IOException {
    IndexFile file = new IndexFile(Disks.ofThisMachine(), config().indexFile());
    try (StateMachine machine =
        StateMachine.open(
            Disks.ofThisMachine(), config().dbFile(), StateOptions.defaults(), nobody -> {}, file, null,
            Long.MAX_VALUE)) {
      return machine.keys().indexOrigin();
    }
  }

  @Test
  void aRestartUsesTheStampedFileAndKeysKeepTheirLeases() throws Exception {
    try (LiveMember live = LiveMember.start(config())) {
      live.grant(9, 600); // after the restart the leases have each other's slots
      live.grant(7, 600);
      live.put("a", "value", 9);
      live.put("b", "value", 7);
      awaitFile();
      live.put("c", "value");
      live.put("d", "value");
    }
    IndexOrigin origin = origin();
    assertThat(origin.kind()).isEqualTo(IndexOrigin.Kind.STAMPED_FILE);
    assertThat(requireNonNull(origin.header()).keyCount()).as("keys of the only file within the pause").isEqualTo(2);
    try (LiveMember live = LiveMember.start(config())) {
      LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(9).build();
      LiveMember.ask(reply -> live.member.leases().revoke(revoke, Caller.LOCAL, reply));
      assertThat(live.all().getKvsList())
          .extracting(KeyValue::getKey)
          .containsExactly(LiveMember.bytes("b"), LiveMember.bytes("c"), LiveMember.bytes("d"));
    }
  }

  @Test
  void aFileFromBeforeACompactionIsNotStamped() throws Exception {
    try (LiveMember live = LiveMember.start(config())) {
      live.put("a", "value");
      live.put("a", "again");
      awaitFile();
      live.compact(3, true);
    }
    assertThat(origin().kind()).isEqualTo(IndexOrigin.Kind.VERIFIED_FILE);
  }

  /// No stop stamps a file from before a compaction, so this stamp is the one that a kill would leave.
  @Test
  void aLargeDbGetsAFileForItsGrowthWhoseStampOutlastsCommitsAndCompactions() throws Exception {
    IndexFileOptions options = new IndexFileOptions(Long.MAX_VALUE, TimeUnit.HOURS.toNanos(1), 1, 100_000);
    MemberConfig config = config().withBackend(backend -> backend.withIndexFile(options));
    try (LiveMember live = LiveMember.start(config, Disks.ofThisMachine())) { // with syncs
      live.put("a", "value");
      live.put("a", "x".repeat(200_000));
      awaitFile();
      live.compact(3, true);
      live.put("b", "value");
    }
    IndexFile file = new IndexFile(Disks.ofThisMachine(), config.indexFile());
    StateOptions large = StateOptions.defaults().withBolt(BoltOptions.defaults().withJournaledBytesMin(0));
    try (StateMachine machine =
        StateMachine.open(
            file.disk(), config.dbFile(), large, nobody -> {}, file, config.checksumFile(), Long.MAX_VALUE)) {
      assertThat(requireNonNull(machine.backend().checksums()).isFromJournal()).isTrue();
      assertThat(machine.keys().indexOrigin().kind()).isEqualTo(IndexOrigin.Kind.STAMPED_FILE);
      assertThat(machine.keys().indexOrigin().recordsIndexed()).isEqualTo(1);
    }
  }

  @Test
  void aDamagedFileIsWrittenAgain() throws Exception {
    Files.createDirectories(config().memberDir());
    Path file = Files.writeString(config().indexFile(), "damaged");
    try (LiveMember _ = LiveMember.start(config())) {
      Await.until("a new index file", () -> file.toFile().length() != "damaged".length());
    }
    assertThat(origin().kind()).isEqualTo(IndexOrigin.Kind.STAMPED_FILE);
  }

  @Test
  void anUnfinishedFileIsRemovedWhenTheDiskIsNearlyFull() throws Exception {
    Path unfinished = config().memberDir().resolve("key-index.tmp");
    TestFaults faults = new TestFaults();
    CountDownLatch nearlyFull = new CountDownLatch(1);
    faults.reportFreeBytes(
        () -> {
          if (!Files.exists(unfinished)) {
            return Long.MAX_VALUE;
          }
          nearlyFull.countDown();
          return 100 << 20;
        });
    try (LiveMember live = LiveMember.start(config(), faults.disk)) {
      live.put("a", "value");
      live.put("b", "value");
      assertThat(nearlyFull.await(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      Await.until("the unfinished file is removed", () -> !Files.exists(unfinished));
      assertThat(config().indexFile()).doesNotExist();
      assertThat(live.halts).isEmpty();
    }
  }

  @Test
  void aFailureToWriteTheFileDoesNotStopTheMember() throws Exception {
    TestFaults faults = new TestFaults();
    CountDownLatch failed = new CountDownLatch(1);
    faults.failSyncs(
        path -> {
          boolean isIndex = path.endsWith("key-index.tmp");
          if (isIndex) {
            failed.countDown();
          }
          return isIndex;
        });
    try (LiveMember live = LiveMember.start(config(), faults.disk)) {
      live.put("a", "value");
      live.put("b", "value");
      assertThat(failed.await(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      live.compact(live.put("c", "value"), true);
      assertThat(live.halts).isEmpty();
    }
    assertThat(Disks.ofThisMachine().list(config().memberDir())).containsExactly("db-checksums", "snap", "wal");
  }
}
