package dev.kvorum.embed;

import static dev.kvorum.embed.KvorumTest.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Put;
import dev.kvorum.client.PutResult;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Watch;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
class FaultsTest {
  private static final Duration ELECTION = Duration.ofSeconds(3);

  @RegisterExtension final Leftovers leftovers = new Leftovers();

  private static Kvorum.Builder three() {
    return Kvorum.builder().members(3).manualClock();
  }

  @Test
  void aClusterThatWasKilledComesBackMemberByMemberWithItsWatch() throws Exception {
    try (Kvorum etcd = three().start(); Watch watch = etcd.client().watch(KeyRange.of("after"))) {
      etcd.client().keys().put("k", "v");
      etcd.members().forEach(EmbeddedMember::kill);
      assertThatIllegalStateException().isThrownBy(etcd::leader).withMessageContaining("most members are stopped");
      etcd.members().forEach(EmbeddedMember::restart);
      assertThat(etcd.members()).allMatch(member -> value(member.client(), "k").equals("v"));
      long revision = etcd.client().keys().put("after", "restart").revision();
      assertThat(watch.next().revision()).isEqualTo(revision);
    }
  }

  @Test
  void aMemberThatIsFarBehindGetsASnapshot() {
    try (Kvorum etcd = three().flag("snapshot-count", "10").flag("snapshot-catchup-entries", "5").start()) {
      EmbeddedMember late = etcd.member("member-3");
      late.stop();
      IntStream.range(0, 300).forEach(i -> etcd.client().keys().put("k" + i, "v".repeat(1_000)));
      etcd.clock().advance(ELECTION);
      late.restart();
      assertThat(late.client().keys().get(KeyRange.all()).count()).isEqualTo(300);
    }
  }

  @Test
  void aPausedLeaderIsReplacedAndAnswersWithTheNewStateLater() {
    try (Kvorum etcd = three().start()) {
      EmbeddedMember paused = etcd.leader();
      paused.pause();
      etcd.clock().advance(ELECTION);
      etcd.client().keys().put("k", "new");
      CompletableFuture<GetResult> read = paused.client().keys().submit(Get.of("k"));
      etcd.clock().advance(Duration.ofSeconds(1));
      assertThat(read).isNotDone();
      assertThat(paused.isLeader()).isTrue();
      assertThat(etcd.leader()).isNotSameAs(paused);

      paused.resume();
      etcd.clock().advance(ELECTION);
      assertThat(paused.isLeader()).isFalse();
      assertThat(read).isCompletedWithValueMatching(result -> result.count() == 1);
    }
  }

  @Test
  void aFullDiskStopsTheMemberUntilItIsRepairedAndRestarted(@TempDir Path directory) throws Exception {
    CompletableFuture<KvorumException> told = new CompletableFuture<>();
    try (Kvorum etcd = Kvorum.builder().dataDir(directory).onFailure(told::complete).start()) {
      EmbeddedMember member = etcd.leader();
      etcd.client().keys().put("k", "kept");
      member.fillDisk();
      CompletableFuture<PutResult> put = etcd.client().keys().submit(Put.of("k", "refused"));
      assertThat(told.get(60, TimeUnit.SECONDS)).hasMessageContainingAll("member default", "No space left on device");
      assertThatThrownBy(put::join).hasCauseInstanceOf(RequestException.class);
      assertThat(member.isRunning()).isFalse();
      assertThatThrownBy(member::restart).hasMessageContaining("No space left on device");

      member.repairDisk();
      member.restart();
      assertThat(value(etcd.client(), "k")).isEqualTo("kept");
    }
  }

  @Test
  void repairingASlowDiskEndsTheSyncThatIsUnderWay() {
    try (Kvorum etcd = Kvorum.start()) {
      EmbeddedMember member = etcd.leader();
      member.slowDisk(Duration.ofDays(1));
      CompletableFuture<PutResult> put = etcd.client().keys().submit(Put.of("k", "v"));
      assertThat(etcd.client().keys().run(Get.of("k").possiblyStale()).count()).isZero();
      member.repairDisk();
      assertThat(put.join().revision()).isEqualTo(2);
    }
  }

  @Test
  void aRemovedMemberStopsAndSaysWhy() {
    CompletableFuture<KvorumException> told = new CompletableFuture<>();
    try (Kvorum etcd = three().onFailure(told::complete).start()) {
      etcd.clock().advance(Duration.ofSeconds(10)); // etcd removes a member only from a cluster that has been healthy
      EmbeddedMember removed = etcd.member("member-3");
      etcd.client().members().remove(removed.id());
      etcd.clock().advance(ELECTION);
      assertThat(removed.isRunning()).isFalse();
      assertThat(told.join()).hasMessageContaining("permanently removed");
      assertThat(etcd.client().members().list()).hasSize(2);
    }
  }

  @SeededTest
  void killsAndRestartsOnDiskLoseNoAcknowledgedWrite(long seed, @TempDir Path directory) {
    Kvorum.Builder builder = Kvorum.builder().members(3).dataDir(directory).flag("snapshot-count", "50");
    Random random = new Random(seed);
    List<CompletableFuture<PutResult>> puts = new ArrayList<>();
    try (Kvorum etcd = builder.start()) {
      for (int round = Tier.count(6, 100); round > 0; round--) {
        for (int i = 0; i < 100; i++) {
          puts.add(etcd.client().keys().submit(Put.of("k" + puts.size(), "v")));
        }
        puts.get(puts.size() - 1 - random.nextInt(100)).handle((result, failure) -> true).join();
        List<EmbeddedMember> victims = etcd.members().subList(random.nextInt(3), 3);
        victims.forEach(EmbeddedMember::kill);
        victims.forEach(EmbeddedMember::restart);
      }
      List<String> acknowledged =
          IntStream.range(0, puts.size())
              .filter(i -> puts.get(i).handle((result, failure) -> failure == null).join())
              .mapToObj(i -> "k" + i)
              .toList();
      assertThat(acknowledged).isNotEmpty();
      for (EmbeddedMember member : etcd.members()) {
        assertThat(member.client().keys().get(KeyRange.all()).keyValues())
            .map(found -> found.key().text())
            .containsAll(acknowledged);
      }
    }
  }
}
