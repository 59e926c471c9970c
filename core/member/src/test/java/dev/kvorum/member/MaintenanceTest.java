package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmType;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.HashRequest;
import dev.kvorum.api.etcdserverpb.HashResponse;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.SnapshotResponse;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.member.config.AutoCompaction;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.testing.Await;
import dev.kvorum.wal.WalOptions;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Defragmentation, snapshots, compaction, quota and versions of a running member.
class MaintenanceTest {
  @TempDir Path directory;

  @Test
  void theStatusOfADamagedMemberHasAnError() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      live.member.damage().found("a changed page");
      StatusRequest request = StatusRequest.getDefaultInstance();
      var status = LiveMember.call(reply -> live.member.maintenance().status(request, Caller.LOCAL, reply));
      assertThat(StatusResponse.parseFrom(LiveMember.await(status)).getErrorsList())
          .containsExactly("etcdserver: the data of this member is damaged");
    }
  }

  @Test
  void defragmentationsGoOnBesideWritesAndTwoAtOnceAreBothAnswered() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      String large = "x".repeat(50_000);
      for (int i = 0; i < 100; i++) {
        live.put("k" + i % 5, large);
      }
      live.compact(live.put("k0", "small"), true);
      long before = live.member.backendSize().bytes();
      CompletableFuture<byte[]> first = defragment(live);
      CompletableFuture<byte[]> second = defragment(live);
      List<CompletableFuture<byte[]>> puts = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        puts.add(live.putSoon("meanwhile" + i, "v"));
      }
      assertThat(LiveMember.await(first)).isEmpty();
      assertThat(LiveMember.await(second)).isEmpty();
      for (CompletableFuture<byte[]> put : puts) {
        LiveMember.await(put);
      }
      assertThat(live.member.backendSize().bytes()).isLessThan(before / 2);
      assertThat(live.all().getCount()).isEqualTo(505);
    }
    try (LiveMember again = LiveMember.start(directory)) {
      assertThat(again.all().getCount()).isEqualTo(505);
    }
  }

  @Test
  void backgroundWorkYieldsToAPutOrALongReadAndThenNoLonger() throws Exception {
    CompletableFuture<BackgroundPace> pace = new CompletableFuture<>();
    Extension.Factory extensions =
        (local, actions) -> {
          pace.complete(local.backgroundPace());
          return List.of();
        };
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), extensions)) {
      BackgroundPace.Step besidePuts = pace.get().beginStep();
      for (int i = 0; i <= LiveMember.config(directory).batches().inlineKeys(); i++) {
        live.put("k" + i, "v");
      }
      assertThat(besidePuts.hasRequestWaited()).isTrue();
      awaitNoRequest(pace.get());
      BackgroundPace.Step besideRead = pace.get().beginStep();
      live.all();
      assertThat(besideRead.hasRequestWaited()).isTrue();
      awaitNoRequest(pace.get());
    }
  }

  private static void awaitNoRequest(BackgroundPace pace) {
    Await.until("no request waits", () -> !pace.beginStep().hasRequestWaited());
  }

  @Test
  void aSnapshotTakenBesideWritesIsAWholeDb() throws Exception {
    Path restored = directory.resolve("restored");
    Path data = directory.resolve("data");
    int hash;
    long revision = 0;
    try (LiveMember live = LiveMember.start(data)) {
      for (int i = 0; i < 300; i++) {
        revision = live.put("k" + i, "v".repeat(2_000));
      }
      hash = hashKv(live, revision);
      CompletableFuture<List<SnapshotResponse>> snapshot = snapshot(live);
      List<CompletableFuture<byte[]>> beside = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        beside.add(live.putSoon("later" + i, "v".repeat(500)));
      }
      List<SnapshotResponse> parts = snapshot.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
      byte[] db = verified(parts);
      for (CompletableFuture<byte[]> put : beside) {
        LiveMember.await(put); // a log that is copied while it is written is none
      }
      new TestFaults().image(data, restored);
      Files.write(LiveMember.config(restored).dbFile(), db);
    }
    // the log brings it up to date
    try (LiveMember again = LiveMember.start(restored)) {
      assertThat(again.all(revision).getCount()).isEqualTo(300);
      assertThat(hashKv(again, revision)).isEqualTo(hash);
    }
  }

  private static byte[] verified(List<SnapshotResponse> parts) throws Exception {
    ByteArrayOutputStream db = new ByteArrayOutputStream();
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    long sizeBytes = parts.getFirst().getBlob().size() + parts.getFirst().getRemainingBytes();
    for (SnapshotResponse part : parts.subList(0, parts.size() - 1)) {
      assertThat(part.getVersion()).isEqualTo("3.7.0");
      digest.update(part.getBlob().toByteArray());
      assertThat(part.getBlob().size()).isEqualTo(Math.min(32 << 10, sizeBytes - db.size()));
      part.getBlob().writeTo(db);
      assertThat(part.getRemainingBytes()).isEqualTo(sizeBytes - db.size());
    }
    SnapshotResponse last = parts.getLast();
    assertThat(last.getRemainingBytes()).isZero();
    assertThat(last.getBlob()).isEqualTo(ByteString.copyFrom(digest.digest()));
    return db.toByteArray();
  }

  @Test
  void raftSnapshotsLetTheLogGo() throws Exception {
    MemberConfig often =
        LiveMember.config(directory)
            .withLog(log -> log.withWal(new WalOptions(640_000, 10_000, false)))
            .withLog(log -> log.withSnapshotEntries(50).withCatchupEntries(10))
            .withBackend(backend -> backend.withCommitNanos(1_000_000));
    String large = "x".repeat(10_000);
    try (LiveMember live = LiveMember.start(often)) {
      for (int i = 0; i < 200; i++) {
        live.put("k" + i % 3, large);
      }
      assertThat(files("wal", ".wal")).as("segments are cut").hasSizeGreaterThan(2);
      assertThat(files("snap", ".snap")).isNotEmpty();
    }
    try (LiveMember again = LiveMember.start(directory)) {
      assertThat(again.all().getCount()).isEqualTo(3);
      assertThat(again.put("k", "v")).isEqualTo(202);
    }
  }

  private List<String> files(String kind, String suffix) throws Exception {
    try (Stream<Path> files = Files.list(directory.resolve("member").resolve(kind))) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(suffix)).toList();
    }
  }

  @Test
  void aPhysicalCompactionIsAnsweredOnceTheFileIsSmaller() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      for (int i = 0; i < 3_000; i++) {
        live.putSoon("k", "v".repeat(1_000));
      }
      long revision = live.put("k", "last");
      flush(live);
      long before = live.member.backendSize().inUseBytes();
      live.compact(revision, true);
      assertThat(live.member.backendSize().inUseBytes()).isLessThan(before / 2);
      assertThatThrownBy(() -> live.all(revision - 1)).hasMessageContaining("has been compacted");
      assertThatThrownBy(() -> live.compact(revision, false)).hasMessageContaining("has been compacted");
      assertThatThrownBy(() -> live.compact(revision + 1, false)).hasMessageContaining("future revision");
    }
  }

  @Test
  void aFullDbRaisesItsAlarmTakesNoMoreAndIsWonBack() throws Exception {
    MemberConfig small =
        LiveMember.config(directory)
            .withBackend(backend -> backend.withQuotaBytes(1L << 20).withCommitNanos(1_000_000));
    try (LiveMember live = LiveMember.start(small)) {
      EtcdException full = fill(live);
      assertThat(full).hasMessageContaining("etcdserver: mvcc: database space exceeded");
      AlarmRequest get = AlarmRequest.getDefaultInstance();
      assertThat(live.alarm(get).getAlarmsList())
          .extracting(alarm -> alarm.getAlarm().name())
          .containsExactly("NOSPACE");
      assertThatThrownBy(() -> live.grant(0, 10)).hasMessageContaining("database space exceeded");
      StatusResponse status = live.status();
      assertThat(status.getErrorsList()).hasSize(1).first().asString().contains("alarm:NOSPACE");
      assertThat(status.getDbSizeQuota()).isEqualTo(1L << 20);
      long revision = live.all().getHeader().getRevision();
      live.delete("k0");
      live.compact(revision, true);
      LiveMember.await(defragment(live));
      assertThatThrownBy(() -> live.put("k", "v")).as("until it is disarmed").hasMessageContaining("space exceeded");
      disarm(live);
      live.put("k", "v");
    }
  }

  /// Pages that are free again count as space, whatever the file's size.
  @Test
  void whatIsDeletedAndCompactedMakesRoomWithoutADefragmentation() throws Exception {
    MemberConfig small =
        LiveMember.config(directory)
            .withBackend(backend -> backend.withQuotaBytes(1L << 20).withCommitNanos(1_000_000));
    try (LiveMember live = LiveMember.start(small)) {
      for (int round = 0; round < 5; round++) {
        fill(live);
        disarm(live);
        assertThatThrownBy(() -> live.put("k0", "x".repeat(60_000)))
            .as("nothing was freed")
            .hasMessageContaining("space exceeded");
        live.delete("k0");
        live.compact(live.all().getHeader().getRevision(), true);
        disarm(live);
        live.put("k", "v");
      }
      assertThat(live.status().getDbSize()).as("the file itself").isGreaterThan(1L << 20);
    }
  }

  private static void disarm(LiveMember live) throws Exception {
    live.alarm(
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarm(AlarmType.NOSPACE)
            .setMemberID(live.member.memberId())
            .build());
  }

  private static EtcdException fill(LiveMember live) throws Exception {
    for (int i = 0; ; i++) {
      try {
        live.put("k0", "x".repeat(50_000));
      } catch (EtcdException full) {
        return full;
      }
      assertThat(i).as("puts of 50 kB into 1 MiB").isLessThan(1_000);
    }
  }

  @Test
  void leasesAreRaisedToTheLeastTtlAndListedByTheirEnd() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      assertThat(live.grant(1, 3_000).getTTL()).isEqualTo(3_000);
      assertThat(live.grant(2, 1_000).getTTL()).isEqualTo(1_000);
      assertThat(live.grant(3, -5).getTTL()).isEqualTo(1);
      assertThat(live.grant(4, 2_000).getTTL()).isEqualTo(2_000);
      assertThat(live.leases().getLeasesList()).extracting(lease -> lease.getID()).containsSubsequence(2L, 4L, 1L);
      assertThatThrownBy(() -> live.grant(1, 10)).hasMessageContaining("lease already exists");
      assertThatThrownBy(() -> live.grant(9, 9_000_000_001L)).hasMessageContaining("too large lease TTL");
    }
    try (LiveMember again = LiveMember.start(directory)) {
      assertThat(again.leases().getLeasesList()).extracting(lease -> lease.getID()).contains(1L, 2L, 4L);
      again.put("k", "v", 4);
    }
  }

  @Test
  void aFreshClusterIsAtOurVersionFromItsFirstEntries() throws Exception {
    // a quick tick would let it campaign again before a slow disk has its first vote
    MemberConfig patient =
        LiveMember.config(directory).withRaft(raft -> raft.withTickNanos(TimeUnit.MILLISECONDS.toNanos(500)));
    try (LiveMember live = LiveMember.start(patient)) {
      live.put("k", "v");
      StatusResponse status = live.status();
      assertThat(live.member.clusterVersion()).isEqualTo("3.7.0");
      assertThat(status.getStorageVersion()).isEqualTo("3.7.0");
      assertThat(status.getRaftIndex()).isEqualTo(5);
      assertThat(status.getRaftTerm()).isEqualTo(2);
    }
  }

  @Test
  void historyIsForgottenByItselfByAge() throws Exception {
    AutoCompaction byAge = new AutoCompaction.ByAge(TimeUnit.MILLISECONDS.toNanos(200));
    MemberConfig aged = LiveMember.config(directory).withCompaction(compaction -> compaction.withAuto(byAge));
    try (LiveMember live = LiveMember.start(aged)) {
      Await.until(
          "a compaction",
          () -> {
            live.put("k", "v");
            try (var view = live.member.view()) {
              return view.compactRevision() >= 5;
            }
          });
    }
  }

  @Test
  void commitsGoOnDuringAHashAndDoNotChangeItsResult() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      long revision = live.put("a", "1");
      int before = HashResponse.parseFrom(LiveMember.await(hash(live))).getHash();

      Runnable release = live.occupyWorkers();
      CompletableFuture<byte[]> slow = hash(live);
      try {
        live.put("b", "2");
        LiveMember.await(defragment(live)); // commits the put, and replaces the file
        assertThat(slow).isNotDone();
      } finally {
        release.run();
      }

      HashResponse response = HashResponse.parseFrom(LiveMember.await(slow));
      assertThat(response.getHash()).isEqualTo(before);
      assertThat(response.getHeader().getRevision()).isEqualTo(revision);
      assertThat(HashResponse.parseFrom(LiveMember.await(hash(live))).getHash()).isNotEqualTo(before);
    }
  }

  // ---- Calls ----

  private static CompletableFuture<byte[]> defragment(LiveMember live) {
    return LiveMember.call(
        reply -> live.member.maintenance().defragment(DefragmentRequest.getDefaultInstance(), Caller.LOCAL, reply));
  }

  /// The hash of the whole db, which has everything in it by then.
  private static void flush(LiveMember live) throws Exception {
    LiveMember.await(hash(live));
  }

  private static CompletableFuture<byte[]> hash(LiveMember live) {
    return LiveMember.call(
        reply -> live.member.maintenance().hash(HashRequest.getDefaultInstance(), Caller.LOCAL, reply));
  }

  private static int hashKv(LiveMember live, long revision) throws Exception {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return HashKVResponse.parseFrom(
            LiveMember.ask(reply -> live.member.maintenance().hashKv(request, Caller.LOCAL, reply)))
        .getHash();
  }

  private static CompletableFuture<List<SnapshotResponse>> snapshot(LiveMember live) {
    CompletableFuture<List<SnapshotResponse>> whole = new CompletableFuture<>();
    List<SnapshotResponse> parts = new ArrayList<>();
    live.member
        .maintenance()
        .snapshot(
            SnapshotRequest.getDefaultInstance(),
            Caller.LOCAL,
            new StreamReply<>() {
              @Override
              public void next(Encoded answer) {
                try {
                  parts.add(SnapshotResponse.parseFrom(answer.toByteArray()));
                } catch (Exception e) {
                  whole.completeExceptionally(e);
                }
              }

              @Override
              public boolean isReady() {
                return true;
              }

              @Override
              public boolean isCancelled() {
                return false;
              }

              @Override
              public void onReady(Runnable callback) {}

              @Override
              public void complete() {
                whole.complete(parts);
              }

              @Override
              public void refuse(EtcdException why) {
                whole.completeExceptionally(why);
              }
            });
    return whole;
  }
}
