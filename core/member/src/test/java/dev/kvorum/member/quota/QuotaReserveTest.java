package dev.kvorum.member.quota;

import static dev.kvorum.member.quota.KubernetesValues.compactionKey;
import static dev.kvorum.member.quota.KubernetesValues.deletedPod;
import static dev.kvorum.member.quota.KubernetesValues.lease;
import static dev.kvorum.member.quota.KubernetesValues.pod;
import static dev.kvorum.member.quota.Writes.bytes;
import static dev.kvorum.member.quota.Writes.bytesMax;
import static dev.kvorum.member.quota.Writes.delete;
import static dev.kvorum.member.quota.Writes.guarded;
import static dev.kvorum.member.quota.Writes.isAccepted;
import static dev.kvorum.member.quota.Writes.keysMax;
import static dev.kvorum.member.quota.Writes.leased;
import static dev.kvorum.member.quota.Writes.put;
import static dev.kvorum.member.quota.Writes.send;
import static dev.kvorum.member.quota.Writes.txn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.LiveMember;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The writes that free room, in a full prefix.
class QuotaReserveTest {
  private static final long LEASE = 7;
  private static final int RESERVE_BYTES = 64 << 10;

  @AutoClose private LiveMember live;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    var config = LiveMember.config(directory).withLog(log -> log.withWal(log.wal().withUnsafeNoSync(true)));
    live = LiveMember.start(config);
    live.grant(LEASE, 600);
  }

  private void limit(PrefixQuota... quotas) {
    Writes.limit(live.member.quotas(), quotas);
  }

  private void accepts(Op... writes) throws Exception {
    for (int i = 0; i < writes.length; i++) {
      assertThat(isAccepted(send(live, writes[i]))).as("write %d", i).isTrue();
    }
  }

  private void refuses(Op... writes) throws Exception {
    for (int i = 0; i < writes.length; i++) {
      assertThat(isAccepted(send(live, writes[i]))).as("write %d", i).isFalse();
    }
  }

  private void acceptsAtOnce(int count, IntFunction<Op> writes) throws Exception {
    assertThat(Writes.countAccepted(IntStream.range(0, count).mapToObj(i -> send(live, writes.apply(i))).toList()))
        .isEqualTo(count);
  }

  /// @return how many were accepted
  private int untilRefused(IntFunction<Op> writes) throws Exception {
    int count = 0;
    while (isAccepted(send(live, writes.apply(count)))) {
      assertThat(++count).isLessThan(5_000);
    }
    return count;
  }

  /// Makes one value longer, in ever smaller steps, until not even one byte is accepted.
  private void useUp(IntFunction<Request.Put> ofSize, int size) throws Exception {
    for (int step = 4_096; step > 0; step /= 2) {
      while (isAccepted(send(live, guarded(ofSize.apply(size + step))))) {
        size += step;
        assertThat(size).isLessThan(1 << 20);
      }
    }
  }

  private Usage used() {
    Writes.awaitCurrent(live.member.quotas());
    return live.member.quotas().status().getFirst().used();
  }

  private static Op lock(String key) {
    return guarded(leased(put(key), LEASE));
  }

  @Test
  void allPodsCanBeDeletedAtOnceAfterUpdatesAndLeasesHaveTakenTheirPart() throws Exception {
    acceptsAtOnce(1_000, i -> pod("/a/" + i, 1_000));
    accepts(pod("/a/busy", 1_000));
    limit(bytesMax("/a/", Long.MAX_VALUE, false));
    long full = used().bytes();
    limit(bytesMax("/a/", full, false));
    useUp(size -> pod("/a/busy", size), 1_000);
    accepts(lock("/a/lock"));
    useUp(size -> lease("/a/leader", size), 0);
    refuses(guarded(pod("/a/0", 1_001)), guarded(pod("/a/new", 0)), guarded(deletedPod("/a/new", 0)));

    acceptsAtOnce(1_000, i -> guarded(deletedPod("/a/" + i, 1_000)));
    assertThat(used().bytes()).isLessThanOrEqualTo(full + full / 10);
    for (int i = 0; i < 1_000; i++) {
      accepts(guarded(deletedPod("/a/" + i, 1_300)), guarded(delete("/a/" + i))); // with the kubelet's last status
    }
    accepts(pod("/a/new", 1_000));
  }

  @Test
  void aCustomResourceCanBeDeletedAfterUpdatesHaveTakenTheirPart() throws Exception {
    accepts(put("/a/busy", 100), json("{\"metadata\":{}}"));
    limit(bytesMax("/a/", 100, false));
    useUp(size -> put("/a/busy", size), 100);
    refuses(guarded(json("{\"metadata\":{},\"schema\":{\"deletionTimestamp\":{}}}")));
    accepts(guarded(json("{\"metadata\":{\"deletionTimestamp\":\"2027-01-01T00:00:00Z\"}}")));
  }

  private static Request.Put json(String text) {
    return Request.Put.of(bytes("/a/custom"), bytes(text));
  }

  @Test
  void aValueThatOnlyBeginsLikeAnObjectIsOrdinaryData() throws Exception {
    accepts(put("/a/1"));
    limit(keysMax("/a/", 1));
    for (String value : new String[] {"", "{", "k8s\0", "k8s\0\n\377", "k8s\0\10\1", "k8s\0\n\2\22\5", "k8s\0\13"}) {
      refuses(guarded(Request.Put.of(bytes("/a/2"), bytes(value))));
    }
  }

  @Test
  void onlyATransactionWithAConditionOrADeletionUsesTheReserve() throws Exception {
    accepts(put("/a/1", 100), put("/a/x", 100));
    limit(bytesMax("/a/", 200, false));
    refuses(put("/a/1", 101), txn(put("/a/1", 101)), leased(put("/a/lock"), LEASE));
    refuses(guarded(put("/a/2")), guarded(txn(put("/a/1", 101), put("/a/2"))));
    refuses(guarded(leased(put("/a/event", 600), LEASE)), guarded(put("/a/1", 10_000)));
    accepts(guarded(put("/a/1", 101)), txn(Request.DeleteRange.of(bytes("/a/x"), bytes("/a/y")), put("/a/1", 201)));
  }

  @Test
  void aCleanerTakesItsLockForEachKeyFarAboveALoweredLimit() throws Exception {
    acceptsAtOnce(200, i -> put("/a/" + i, 1_000));
    limit(new PrefixQuota(bytes("/a/"), 1_000, 1, false, false), keysMax("", 1));
    for (int i = 0; i < 200; i++) {
      accepts(lock("/a/lock"), delete("/a/lock"), lock("/a/lock"), delete("/a/" + i), delete("/a/lock"));
    }
  }

  @Test
  void anEmptyPrefixHasNoReserve() throws Exception {
    limit(keysMax("/a/", 0));
    refuses(lock("/a/lock"));
  }

  @Test
  void neitherAReloadNorACompactionNorAFailedWriteRenewsTheReserve() throws Exception {
    accepts(put("/a/1"));
    limit(keysMax("/a/", 1));
    assertThat(untilRefused(i -> lock("/a/lock" + i))).isEqualTo(16);
    limit(keysMax("/a/", 1), keysMax("/b/", 1));
    live.compact(live.member.currentRevision(), true);
    refuses(lock("/a/more"));
    accepts(delete("/a/lock0"), Writes.ifAbsent("/a/1", lock("/a/never"), delete("/b")), lock("/a/more"));
    refuses(lock("/a/last"));
  }

  @Test
  void aWriterThatImitatesADeletionStopsAtTheEndOfTheReserve() throws Exception {
    accepts(put("/a/1", 100));
    limit(bytesMax("/a/", 100, false));
    useUp(size -> deletedPod("/a/1", size), 0);
    assertThat(used().bytes()).isEqualTo(100 + RESERVE_BYTES / 16 * 15);
  }

  @Test
  void concurrentLocksFillTheirPartExactly() throws Exception {
    acceptsAtOnce(640, i -> put("/a/" + i));
    limit(keysMax("/a/", 640));
    var answers = IntStream.range(0, 1_000).parallel().mapToObj(i -> send(live, lock("/a/lock" + i))).toList();
    assertThat(Writes.countAccepted(answers)).isEqualTo(32);
  }

  @Test
  void kubernetesCreatesItsCompactionKeyAndItsLeasesAmongTheMostKeys() throws Exception {
    accepts(put("/a/1"));
    limit(keysMax("", 1));
    assertThat(untilRefused(i -> guarded(lease("/leases/" + i, 400)))).isEqualTo(16);
    accepts(guarded(compactionKey(0)));
  }

  @Test
  void aFullHistoryLetsKubernetesLeadDeleteAndCompact() throws Exception {
    accepts(pod("/busy", 20_000), pod("/large", 1_000_000), lease("/leader", 400), compactionKey(0));
    limit(bytesMax("", 1_000, true));
    long before = used().bytes();
    untilRefused(i -> guarded(pod("/busy", 20_000)));
    acceptsAtOnce(300, i -> guarded(lease("/leader", 400)));
    accepts(guarded(deletedPod("/large", 1_000_000)), delete("/large"));
    untilRefused(i -> guarded(deletedPod("/busy", 20_000)));
    untilRefused(i -> guarded(deletedPod("/busy", 0)));
    accepts(guarded(compactionKey(live.member.currentRevision())));
    assertThat(used().bytes()).isLessThanOrEqualTo(before + (4 << 20));
    live.compact(live.member.currentRevision(), true);
    accepts(put("/new", 100));
  }

  @Test
  void theHistoryOfDeletionsDoesNotUseUpTheReserve() throws Exception {
    String rest = "k".repeat(100_000);
    acceptsAtOnce(50, i -> put("/a/" + i + rest));
    limit(bytesMax("", 1_000, true));
    accepts(guarded(compactionKey(1)), Request.DeleteRange.of(bytes("/a/"), bytes("/a0")));
    accepts(lock("/lock"), guarded(compactionKey(2)));
  }
}
