package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.KeyRange;
import dev.kvorum.client.RequestException;
import dev.kvorum.member.host.HealingStep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SpaceRecoveryTest {
  private static final int QUOTA_BYTES = 1 << 20;
  private static final String VALUE = "v".repeat(100_000);

  @RegisterExtension final HealingLines log = new HealingLines();

  private static Kvorum.Builder cluster(int members) {
    return Kvorum.builder().members(members).manualClock().electionTimeout(Duration.ofSeconds(1))
        .heartbeatInterval(Duration.ofMillis(200)).quotaBackendBytes(QUOTA_BYTES).flag("self-heal", "true")
        .flag("self-heal-defrag-min-bytes", "400000");
  }

  private static void advance(Kvorum etcd, int seconds) {
    etcd.clock().advance(Duration.ofSeconds(seconds));
  }

  private static long databaseBytes(EmbeddedMember member) {
    return member.client().maintenance().status().databaseBytes();
  }

  private static void put(Kvorum etcd, int count) {
    for (int i = 0; i < count; i++) {
      etcd.client().keys().put("garbage/" + i, VALUE);
    }
    advance(etcd, 1);
  }

  private static void deleteAndCompact(Kvorum etcd) {
    etcd.client().keys().compact(etcd.client().keys().delete(KeyRange.prefix("garbage/")).revision(), false);
  }

  private static void assertNoSpace(Kvorum etcd, String value) {
    assertThatThrownBy(() -> etcd.client().keys().put("k", value))
        .isInstanceOf(RequestException.class).hasMessageContaining("database space exceeded");
  }

  /// The keys that remain are copied in several steps, each with slow syncs.
  private static void prepareSlowDefragmentation(Kvorum etcd) {
    for (int i = 0; i < 25; i++) {
      etcd.client().keys().put("kept/" + i, VALUE);
    }
    put(etcd, 35);
    deleteAndCompact(etcd);
    etcd.members().forEach(member -> member.slowDisk(Duration.ofMillis(300)));
  }

  private static List<EmbeddedMember> defragmenting(Kvorum etcd, Path root) {
    return etcd.members().stream()
        .filter(member -> Files.exists(root.resolve(member.name()).resolve("member/snap/db.tmp.0"))).toList();
  }

  @Test
  void membersDefragmentOneAtATimeAcrossACrashAndALeaderChange(@TempDir Path root) {
    try (Kvorum etcd = cluster(3).dataDir(root).quotaBackendBytes(-1).start()) {
      prepareSlowDefragmentation(etcd);
      Set<EmbeddedMember> seen = new HashSet<>();
      for (int i = 0; i < 600; i++) {
        etcd.clock().advance(Duration.ofMillis(100));
        List<EmbeddedMember> busy = defragmenting(etcd, root);
        assertThat(busy).hasSizeLessThan(2);
        if (seen.addAll(busy) && seen.size() < 3) {
          EmbeddedMember crashing = seen.size() == 1 ? busy.getFirst() : etcd.leader();
          crashing.kill();
          crashing.restart();
        }
      }
      assertThat(seen).hasSize(3);
      assertThat(etcd.members()).allSatisfy(member -> assertThat(databaseBytes(member)).isLessThan(3_000_000));
      assertThat(etcd.client().keys().get(KeyRange.all()).count()).isEqualTo(25);
    }
  }

  @Test
  void defragmentationWaitsForAMemberThatIsCutOff() {
    try (Kvorum etcd = cluster(3).start()) {
      put(etcd, 7);
      deleteAndCompact(etcd);
      etcd.member("member-2").cutOff();
      advance(etcd, 70);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).isEmpty();
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).anyMatch(line -> line.contains("but member \"member-2\""));
      etcd.member("member-2").reconnect();
      advance(etcd, 150);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).hasSize(3);
    }
  }

  @Test
  void aLoneMemberDefragmentsOnceItsDiskHasRoom() {
    try (Kvorum etcd = cluster(1).start()) {
      EmbeddedMember member = etcd.leader();
      put(etcd, 7);
      deleteAndCompact(etcd);
      etcd.clock().advance(Duration.ofMillis(300));
      member.fillDisk();
      advance(etcd, 30);
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).singleElement().asString().contains("until 200 MB are free");
      member.repairDisk();
      advance(etcd, 2);
      assertThat(databaseBytes(member)).isLessThan(100_000);
    }
  }

  @Test
  void aFailedDefragmentationIsRepeatedOnlyAfterAPause(@TempDir Path root) {
    try (Kvorum etcd = cluster(3).dataDir(root).quotaBackendBytes(64 << 20).start()) {
      prepareSlowDefragmentation(etcd);
      for (int i = 0; i < 100 && defragmenting(etcd, root).isEmpty(); i++) {
        etcd.clock().advance(Duration.ofMillis(100));
      }
      EmbeddedMember failing = defragmenting(etcd, root).getFirst();
      failing.fillDisk();
      advance(etcd, 5);
      failing.repairDisk();
      advance(etcd, 100);
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).singleElement().asString().contains("No space left", "in 2m0s");
      assertThat(log.of(HealingStep.DEFRAGMENTED)).hasSize(2);
      advance(etcd, 25);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).hasSize(3);
    }
  }

  @Test
  void noSpaceStaysUntilAUserCompactsAndThenEndsWithAMemberDown() {
    try (Kvorum etcd = cluster(3).start()) {
      put(etcd, 10);
      assertNoSpace(etcd, VALUE);
      etcd.client().keys().delete(KeyRange.prefix("garbage/"));
      advance(etcd, 30);
      assertNoSpace(etcd, "v");
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).singleElement().asString().contains("etcdctl compact");
      etcd.leader().kill();
      advance(etcd, 3);
      deleteAndCompact(etcd);
      advance(etcd, 6);
      assertThat(etcd.client().maintenance().alarms()).isEmpty();
      assertThat(log.of(HealingStep.ALARM_CLEARED)).hasSize(1);
      etcd.client().keys().put("k", VALUE);
    }
  }

  @Test
  void aDefragmentationEndsNoSpaceWhenThePagesArePartlyEmpty() {
    try (Kvorum etcd = cluster(1).start()) {
      for (int i = 0; databaseBytes(etcd.leader()) < QUOTA_BYTES - 20_000; i++) {
        etcd.client().keys().put((i % 3 == 0 ? "garbage/" : "kept/") + i, "v".repeat(500));
        etcd.clock().advance(Duration.ofMillis(10));
      }
      assertNoSpace(etcd, VALUE);
      deleteAndCompact(etcd);
      advance(etcd, 7);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).singleElement().asString().contains("in use after a compaction");
      etcd.client().keys().put("k", VALUE);
    }
  }

  @Test
  void aRequestThatNeverFitsGetsItsAlarmClearedLessAndLessOften() {
    try (Kvorum etcd = cluster(1).start()) {
      put(etcd, 8);
      for (int i = 0; i < 60; i++) {
        assertNoSpace(etcd, VALUE.repeat(3));
        advance(etcd, 1);
      }
      assertThat(log.of(HealingStep.ALARM_CLEARED)).as("after delays of 3, 6, 12 and 24 s").hasSize(4);
    }
  }

  @Test
  void nothingHappensWithoutSelfHealing() {
    try (Kvorum etcd = Kvorum.builder().manualClock().quotaBackendBytes(QUOTA_BYTES).start()) {
      put(etcd, 10);
      assertNoSpace(etcd, VALUE);
      deleteAndCompact(etcd);
      advance(etcd, 30);
      assertNoSpace(etcd, "v");
      assertThat(databaseBytes(etcd.leader())).isGreaterThan(1_000_000);
    }
  }
}
