package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.RequestException;
import dev.kvorum.member.host.HealingStep;
import java.time.Duration;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `--compact-at-quota` without `--self-heal`. Members check their space every four seconds.
class CompactAtQuotaTest {
  private static final String VALUE = "v".repeat(20_000);

  @RegisterExtension final HealingLines log = new HealingLines();

  private static Kvorum.Builder withoutFlag(int members) {
    return Kvorum.builder().members(members).manualClock().electionTimeout(Duration.ofSeconds(4))
        .heartbeatInterval(Duration.ofMillis(800)).quotaBackendBytes(1 << 20).flag("bcrypt-cost", "4");
  }

  private static Kvorum start(int members) {
    return withoutFlag(members).flag("compact-at-quota", "true").start();
  }

  private static void advance(Kvorum etcd, int seconds) {
    etcd.clock().advance(Duration.ofSeconds(seconds));
  }

  /// @return the revision of the last update
  private static long update(Kvorum etcd, int count) {
    long revision = 0;
    for (int i = 0; i < count; i++) {
      revision = etcd.client().keys().put("k", VALUE).revision();
    }
    return revision;
  }

  private static void fill(Kvorum etcd, Etcd client, IntFunction<String> key, String value) {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 10_000; i++) {
                client.keys().put(key.apply(i), value);
                etcd.clock().advance(Duration.ofMillis(value.length() / 200));
              }
            })
        .isInstanceOf(RequestException.class).hasMessageContaining("database space exceeded");
  }

  private static void fillWithHistory(Kvorum etcd) {
    fill(etcd, etcd.client(), i -> "k", VALUE);
  }

  private static void read(Kvorum etcd, long revision) {
    etcd.client().keys().run(Get.of("k").atRevision(revision));
  }

  private void assertFullAndNotCompacted(Kvorum etcd) {
    assertThat(etcd.client().maintenance().alarms()).isNotEmpty();
    assertThat(log.of(HealingStep.COMPACTED)).isEmpty();
    read(etcd, 1);
  }

  @Test
  void oldHistoryGoesAtOnceAndYoungHistoryStays() {
    try (Kvorum etcd = start(3)) {
      long old = update(etcd, 35);
      advance(etcd, 320);
      read(etcd, 1);
      fillWithHistory(etcd);
      advance(etcd, 30);
      update(etcd, 1);
      read(etcd, old);
      assertThatThrownBy(() -> read(etcd, old - 1)).hasMessageContaining("has been compacted");
      assertThat(log.of(HealingStep.COMPACTED)).hasSize(1);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).hasSize(3).allMatch(line -> line.contains("were free"));
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).isEmpty();
    }
  }

  @Test
  void youngHistoryIsCompactedAfterFiveMinutesAlsoByANewLeaderWithAMemberDown() {
    try (Kvorum etcd = start(3)) {
      advance(etcd, 100);
      fillWithHistory(etcd);
      advance(etcd, 260);
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).singleElement().asString().contains("older than 5m0s");
      etcd.leader().kill();
      advance(etcd, 30);
      assertFullAndNotCompacted(etcd);
      advance(etcd, 50);
      update(etcd, 1);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).isEmpty();
    }
  }

  @Test
  void aLeaderThatHasJustStartedWaitsFiveMinutes() {
    try (Kvorum etcd = start(1)) {
      update(etcd, 35);
      advance(etcd, 320);
      EmbeddedMember member = etcd.leader();
      member.stop();
      member.restart();
      fillWithHistory(etcd);
      advance(etcd, 280);
      assertFullAndNotCompacted(etcd);
      advance(etcd, 50);
      update(etcd, 1);
    }
  }

  @Test
  void currentDataThatFillsTheQuotaIsReportedOnceAndItsDeletionEndsTheAlarm() {
    try (Kvorum etcd = start(1)) {
      for (int i = 0; i < 10; i++) {
        etcd.client().keys().put("expiring/" + i, "v");
      }
      fill(etcd, etcd.client(), i -> "large/" + i, VALUE);
      for (int i = 0; i < 10; i++) {
        etcd.client().keys().delete(KeyRange.of("expiring/" + i));
        advance(etcd, 100);
      }
      assertFullAndNotCompacted(etcd);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).isEmpty();
      assertThat(log.of(HealingStep.SPACE_BLOCKED)).singleElement().asString().contains("would free only");

      etcd.client().keys().delete(KeyRange.prefix("large/"));
      advance(etcd, 290);
      assertFullAndNotCompacted(etcd);
      advance(etcd, 50);
      update(etcd, 1);
    }
  }

  @Test
  void historyBetweenCurrentValuesNeedsTheDefragmentationAndNoLogin() {
    try (Kvorum etcd = start(1); Etcd root = etcd.newClient("root", "root")) {
      etcd.client().users().add("root", "root");
      etcd.client().users().grantRole("root", "root");
      etcd.client().users().enableAuth();
      fill(etcd, root, i -> i % 3 == 0 ? "k" : "kept/" + i, "v".repeat(600));
      advance(etcd, 350);
      root.keys().put("k", VALUE);
      assertThat(log.of(HealingStep.COMPACTED)).hasSize(1);
      assertThat(log.of(HealingStep.DEFRAGMENTED)).singleElement().asString().contains("in use after a compaction");
    }
  }

  @Test
  void anAlarmThatReturnsWithNewHistoryIsClearedAsQuicklyAsTheFirst() {
    try (Kvorum etcd = start(1)) {
      for (int i = 0; i < 4; i++) {
        fillWithHistory(etcd);
        advance(etcd, 335);
        update(etcd, 1);
      }
    }
  }

  @Test
  void onlyALeaderWithTheFlagCompacts() {
    try (Kvorum etcd =
        withoutFlag(3).memberFlag("member-3", "leader-priority", "1")
            .memberFlag("member-1", "compact-at-quota", "true").memberFlag("member-2", "compact-at-quota", "true")
            .start()) {
      fillWithHistory(etcd);
      advance(etcd, 60);
      assertThat(etcd.leader().name()).isEqualTo("member-3");
      advance(etcd, 300);
      assertFullAndNotCompacted(etcd);
      etcd.leader().stop();
      advance(etcd, 40);
      update(etcd, 1);
    }
  }

  @Test
  void selfHealingAloneNeverCompacts() {
    try (Kvorum etcd = withoutFlag(1).flag("self-heal", "true").start()) {
      fillWithHistory(etcd);
      advance(etcd, 700);
      assertFullAndNotCompacted(etcd);
    }
  }

  @Test
  void withoutAnAlarmTheFlagNeitherCompactsNorDefragments() {
    try (Kvorum etcd = start(1)) {
      long revision = update(etcd, 42);
      advance(etcd, 400);
      read(etcd, 1);
      etcd.client().keys().compact(revision, true);
      advance(etcd, 30);
      assertThat(etcd.client().maintenance().status().databaseBytes()).isGreaterThan(850_000);
    }
  }
}
