package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Delays;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.Resource;
import dev.kvorum.member.write.Contention;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The writes of a quiet client beside those of a noisy one, while the apply loop does not keep up.
class FairProposalsTest {
  private static final Caller NOISY = new Caller(null, null, "10.0.0.1:1", Runnable::run);
  private static final Caller QUIET = new Caller(null, null, "10.0.0.1:2", Runnable::run);
  private static final int FLOOD = 2_000;
  private static final int KEYS = 512;

  @TempDir Path directory;

  private static CompletableFuture<byte[]> put(LiveMember live, Caller caller, String key) {
    return LiveMember.call(reply -> live.member.kv().put(put(key), caller, reply));
  }

  private static Request.Put put(String key) {
    return Request.Put.of(Bytes.utf8(key), Bytes.utf8("v"));
  }

  private static Delays.Totals totals(LiveMember live) {
    return live.member.fairness().delays().totals(Resource.APPLY);
  }

  /// A long election timeout also gives requests a long timeout.
  private MemberConfig config() {
    return LiveMember.config(directory).withRaft(raft -> raft.withElectionTicks(3_000));
  }

  private static void floodBesideAQuietPut(LiveMember live) throws Exception {
    List<CompletableFuture<byte[]>> noisy = new ArrayList<>();
    CompletableFuture<byte[]> quiet;
    try (var _ = new HeldApplyLoop(live.member)) {
      for (int i = 0; i < FLOOD; i++) {
        noisy.add(put(live, NOISY, "noisy" + i));
      }
      quiet = put(live, QUIET, "quiet");
    }
    for (CompletableFuture<byte[]> put : noisy) {
      LiveMember.await(put);
    }
    LiveMember.await(quiet);
  }

  /// These keys make a compare or a deletion costly.
  private LiveMember startWithKeys(boolean isFair) throws Exception {
    BatchSizes sizes = BatchSizes.DEFAULT.withAdmission(2_000, 2_048, 100);
    LiveMember live = LiveMember.start(config().withBatches(sizes).withRequests(requests -> requests.withFair(isFair)));
    for (CompletableFuture<byte[]> put : IntStream.range(0, KEYS).mapToObj(i -> put(live, NOISY, "a" + i)).toList()) {
      LiveMember.await(put);
    }
    return live;
  }

  private static long costlyWritesAheadOfAPut(LiveMember live) throws Exception {
    return costlyWritesAheadOfAPut(live, 3);
  }

  /// @return how many of `count` costly writes are applied before a later put
  private static long costlyWritesAheadOfAPut(LiveMember live, int count) throws Exception {
    long before = live.member.currentRevision();
    List<CompletableFuture<byte[]>> costly;
    CompletableFuture<byte[]> quiet;
    try (var _ = new HeldApplyLoop(live.member)) {
      long committed = live.member.committedIndex();
      costly = IntStream.range(0, count).mapToObj(i -> compareRevisions(live, "a")).toList();
      quiet = put(live, NOISY, "later");
      Await.until(
          "each write is committed or waits",
          () -> live.member.committedIndex() - committed + totals(live).waiting() > count);
    }
    for (CompletableFuture<byte[]> txn : costly) {
      assertThat(TxnResponse.parseFrom(LiveMember.await(txn)).getSucceeded()).isTrue();
    }
    return PutResponse.parseFrom(LiveMember.await(quiet)).getHeader().getRevision() - before - 1;
  }

  @Test
  void theCostlyWritesOfALoneClientEnterTheLogAtOnce() throws Exception {
    try (LiveMember live = startWithKeys(true)) {
      assertThat(costlyWritesAheadOfAPut(live)).isEqualTo(3);
      assertThat(live.member.memory().actions(Protection.COSTLY_WRITE)).isZero();
    }
  }

  @Test
  void costlyWritesEnterTheLogOneAtATimeOnceAQuietClientHasWaited() throws Exception {
    try (LiveMember live = startWithKeys(true)) {
      floodBesideAQuietPut(live);

      assertThat(costlyWritesAheadOfAPut(live)).isEqualTo(1);
    }
  }

  @Test
  void besideLeasesOnlyAFloodOfCostlyWritesWaits() throws Exception {
    try (LiveMember live = startWithKeys(true)) {
      live.grant(1, 3_600);

      assertThat(costlyWritesAheadOfAPut(live)).isEqualTo(3);
      assertThat(live.member.memory().actions(Protection.COSTLY_WRITE)).isZero();
      assertThat(costlyWritesAheadOfAPut(live, 40)).isBetween(3L, (long) Contention.FLOOD_FACTOR);
      assertThat(live.member.memory().actions(Protection.COSTLY_WRITE)).isPositive();
    }
  }

  @Test
  void withoutFairAdmissionNoWriteWaits() throws Exception {
    try (LiveMember live = startWithKeys(false)) {
      live.grant(1, 3_600);
      floodBesideAQuietPut(live);
      floodBesideAQuietPut(live);

      assertThat(costlyWritesAheadOfAPut(live)).isEqualTo(3);
      assertThat(live.member.memory().actions(Protection.WRITE_WINDOW)).isZero();
    }
  }

  @Test
  void aWaitingWriteWhoseClientHasGoneIsNotProposed() throws Exception {
    try (LiveMember live = startWithKeys(true)) {
      floodBesideAQuietPut(live);
      try (var _ = new HeldApplyLoop(live.member)) {
        var _ = compareRevisions(live, "a");
        Lifetime lifetime = new Lifetime(null, 1);
        var _ = deletePrefix(live, NOISY.with(lifetime), "a");
        lifetime.end();
        Await.until("the write is dropped", () -> totals(live).dropped() == 1);
      }
      LiveMember.await(compareRevisions(live, "a"));

      assertThat(live.all().getCount()).isEqualTo(KEYS + FLOOD + 2);
    }
  }

  private static CompletableFuture<byte[]> compareRevisions(LiveMember live, String prefix) {
    Compare all = Compare.modRevision(Bytes.utf8(prefix), Compare.Result.GREATER, 0).over(Bytes.utf8(prefix + "~"));
    Request.Txn txn = new Request.Txn(List.of(all), List.of(put("noisy")), List.of());
    return LiveMember.call(reply -> live.member.kv().txn(txn, NOISY, reply));
  }

  private static CompletableFuture<byte[]> deletePrefix(LiveMember live, Caller caller, String prefix) {
    Request.DeleteRange delete = Request.DeleteRange.of(Bytes.utf8(prefix), Bytes.utf8(prefix + "~"));
    return LiveMember.call(reply -> live.member.kv().deleteRange(delete, caller, reply));
  }
}
