package dev.kvorum.member.quota;

import static dev.kvorum.member.quota.Writes.bytes;
import static dev.kvorum.member.quota.Writes.bytesMax;
import static dev.kvorum.member.quota.Writes.delete;
import static dev.kvorum.member.quota.Writes.ifAbsent;
import static dev.kvorum.member.quota.Writes.isAccepted;
import static dev.kvorum.member.quota.Writes.keysMax;
import static dev.kvorum.member.quota.Writes.put;
import static dev.kvorum.member.quota.Writes.putSameValue;
import static dev.kvorum.member.quota.Writes.send;
import static dev.kvorum.member.quota.Writes.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each shape of a write, on one member.
class QuotaTest {
  @AutoClose private LiveMember live;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    live = LiveMember.start(directory);
  }

  private void limit(PrefixQuota... quotas) {
    live.member.quotas().set(List.of(quotas));
  }

  private void accepts(Op... writes) throws Exception {
    for (Op write : writes) {
      assertThat(isAccepted(send(live, write))).as("%s", write).isTrue();
    }
  }

  /// Nothing reaches the log.
  private void refuses(Op... writes) throws Exception {
    long revision = live.member.currentRevision();
    long index = live.member.committedIndex();
    for (Op write : writes) {
      assertThat(isAccepted(send(live, write))).as("%s", write).isFalse();
    }
    assertThat(live.member.currentRevision()).isEqualTo(revision);
    assertThat(live.member.committedIndex()).isEqualTo(index);
  }

  private Usage used() {
    Writes.awaitCurrent(live.member.quotas());
    return live.member.quotas().status().getFirst().used();
  }

  @Test
  void aFullPrefixRefusesItsGrowthAndRaisesNoAlarm() throws Exception {
    accepts(put("/a/1"));
    limit(keysMax("/a/", 2));
    accepts(put("/a/2"));
    refuses(put("/a/3"), put("/a/"));
    assertThatThrownBy(() -> live.put("/a/3", ""))
        .hasToString(
            "rpc error: code = FailedPrecondition desc = etcdserver: quota exceeded: prefix \"/a/\" is limited to"
                + " 2 keys");
    accepts(put("/a"), put("/a0"), put("/b/1"), put("/a/1", 1_000), delete("/a/2"), put("/a/3"));
    assertThat(live.member.alarms()).isEmpty();
    Writes.awaitCurrent(live.member.quotas());
    assertThat(live.member.quotas().status())
        .containsExactly(new QuotaStatus(keysMax("/a/", 2), new Usage(2, 1_004), 3, true));
  }

  @Test
  void aValueMayKeepItsSizeOrShrinkEvenAboveTheLimit() throws Exception {
    accepts(put("/a/1", 100), put("/a/2", 100));
    limit(bytesMax("/a/", 150, false));
    accepts(put("/a/1", 100), putSameValue("/a/1"), put("/a/1", 60));
    refuses(put("/a/1", 61));
    accepts(put("/a/2", 80), put("/a/1", 70));
    refuses(put("/a/1", 71));
  }

  @Test
  void historyCountsUntilItIsCompacted() throws Exception {
    limit(bytesMax("/a/", 300, true));
    accepts(put("/a/1", 100), put("/a/1", 100), putSameValue("/a/1"));
    refuses(put("/a/1", 100), put("/a/1"), putSameValue("/a/1"), txn(putSameValue("/a/1")));
    live.compact(live.member.currentRevision(), true);
    accepts(put("/a/2", 200));
    refuses(txn(delete("/a/1"), put("/a/3")));
    accepts(delete("/a/1"));
    assertThat(used()).isEqualTo(new Usage(1, 304));
  }

  @Test
  void theLargestPathOfATransactionMustFit() throws Exception {
    limit(keysMax("/a/", 1));
    refuses(txn(put("/a/1"), put("/a/2")), txn(put("/b"), txn(put("/a/1")), txn(txn(put("/a/2")))));
    accepts(ifAbsent("/a/1", put("/a/1"), put("/a/2")));
    refuses(
        ifAbsent("/a/1", put("/b"), put("/a/2")), ifAbsent("/c", put("/a/2"), put("/b")),
        txn(ifAbsent("/a/1", put("/b"), txn(txn(put("/a/2"))))));
    accepts(ifAbsent("/a/1", put("/a/1"), delete("/a/1")));
  }

  @Test
  void aKeyThatBothBranchesDeleteMakesRoomInBoth() throws Exception {
    limit(keysMax("/a/", 1));
    accepts(put("/a/1"), ifAbsent("/b", txn(delete("/a/1"), put("/a/2")), txn(delete("/a/1"), put("/a/3"))));
    refuses(txn(ifAbsent("/b", delete("/a/2"), delete("/a/2")), delete("/a/2"), put("/a/3"), put("/a/4")));
  }

  @Test
  void aDeletedKeyMakesRoomOnlyOnceAndOnlyOnItsPath() throws Exception {
    limit(keysMax("/a/", 1));
    accepts(put("/a/1"), put("/b"), txn(delete("/a/1"), put("/a/2")));
    refuses(
        txn(delete("/a/1"), put("/a/3")), txn(delete("/b"), put("/a/3")),
        txn(delete("/a/2"), txn(delete("/a/2")), put("/a/3"), put("/a/4")),
        txn(ifAbsent("/b", delete("/a/2"), delete("/c")), put("/a/3")),
        ifAbsent("/b", delete("/a/2"), put("/a/3")),
        txn(Request.DeleteRange.of(bytes("/a/2"), bytes("\0")), put("/a/2"), put("/a/3")));
  }

  @Test
  void aKeyCountsInEveryPrefixThatItHas() throws Exception {
    limit(keysMax("/a/b/", 1), keysMax("", 6), keysMax("/a/", 3), keysMax("/a/a", 0), keysMax("\377", 1));
    accepts(put("/a/b/1"), put("/a/c"), put("\377\377"));
    refuses(put("/a/b/2"), put("/a/aa"));
    assertThatThrownBy(() -> LiveMember.await(send(live, put("\377")))).hasMessageEndingWith(
        "prefix \"\\xff\" is limited to 1 key");
    accepts(put("/a/d"));
    refuses(put("/a/e"));
    accepts(put("\0"), put("/b"));
    refuses(put("/c"));
  }

  @Test
  void aQuotaThatOnlyWarnsRefusesNothing() throws Exception {
    limit(new PrefixQuota(bytes("/a/"), 1, 1, false, true), keysMax("/a/b", 0));
    accepts(put("/a/1"), put("/a/2"));
    refuses(put("/a/b"));
    assertThat(used()).isEqualTo(new Usage(2, 8));
    assertThat(live.member.quotas().status().getFirst().isExceeded()).isTrue();
  }

  @Test
  void aRevokedLeaseAndALargeDeletionMakeRoom() throws Exception {
    limit(keysMax("/a/", 100));
    live.put("/a/leased", "", live.grant(7, 600).getID());
    Op[] longKeys = IntStream.range(0, 99).mapToObj(i -> put("/a/" + i + "k".repeat(4_000))).toArray(Op[]::new);
    accepts(txn(longKeys));
    refuses(put("/a/1"));
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
    LiveMember.ask(reply -> live.member.leases().revoke(revoke, Caller.LOCAL, reply));
    accepts(put("/a/1"));
    // These keys are too many bytes for the apply loop to keep their events.
    accepts(txn(Request.DeleteRange.of(bytes("/a/"), bytes("/a0")), put("/b")), txn(longKeys), put("/a/1"));
    refuses(put("/a/2"));
  }

  @Test
  void aWriteThatFailsGivesItsRoomBack() throws Exception {
    limit(keysMax("/a/", 1));
    assertThatThrownBy(() -> live.put("/a/1", "", 7)).hasMessageContaining("lease not found");
    assertThatThrownBy(() -> live.put("/a/2", "v".repeat(2_000_000))).hasMessageContaining("too large");
    accepts(put("/a/3"));
  }

  @Test
  void writesUnderANewPrefixWaitForItsMeasurementAndOthersDoNot() throws Exception {
    accepts(put("/a/1"));
    Runnable free = live.occupyWorkers();
    limit(keysMax("/a/", 1));
    CompletableFuture<byte[]> early = send(live, put("/a/2"));
    accepts(put("/b"));
    assertThat(early).isNotDone();
    free.run();
    assertThat(isAccepted(early)).isFalse();
  }

  @Test
  void aStopRefusesTheWritesThatWaitForAMeasurement() throws Exception {
    Runnable free = live.occupyWorkers();
    limit(keysMax("/a/", 1));
    CompletableFuture<byte[]> waiting = send(live, put("/a/1"));
    accepts(put("/b"));
    assertThat(live.member.quotas().stop(TimeUnit.SECONDS.toNanos(LiveMember.DEADLINE_SECONDS))).isTrue();
    assertThatThrownBy(() -> LiveMember.await(waiting)).hasMessage("etcdserver: server stopped");
    free.run();
  }

  @Test
  void fourThousandConcurrentPutsFillTheQuotaExactly() throws Exception {
    Writes.limit(live.member.quotas(), keysMax("/a/", 1_000));
    List<CompletableFuture<byte[]>> answers =
        IntStream.range(0, 4_000).parallel().mapToObj(i -> send(live, put("/a/" + i))).toList();
    assertThat(Writes.countAccepted(answers)).isEqualTo(1_000);
    assertThat(live.all().getCount()).isEqualTo(1_000);
  }

  @Test
  void differentPrefixesHaveDifferentLabels() {
    assertThat(Stream.of("/a b\"", "\303\251\n", "\351", "\\xe9", "\302\205", "\205"))
        .map(prefix -> keysMax(prefix, 1).label())
        .containsExactly("/a b\"", "é\\x0a", "\\xe9", "\\x5cxe9", "\\xc2\\x85", "\\x85");
  }
}
