package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Put;
import dev.kvorum.member.host.HealingStep;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SlowLeaderTest {
  private static final Duration SLOW = Duration.ofMillis(60);

  @RegisterExtension final HealingLines log = new HealingLines();

  private static Kvorum start(boolean selfHeal) {
    return Kvorum.builder().members(3).manualClock().electionTimeout(Duration.ofSeconds(1))
        .heartbeatInterval(Duration.ofMillis(200)).flag("self-heal", String.valueOf(selfHeal)).start();
  }

  private static List<EmbeddedMember> followers(Kvorum etcd) {
    return etcd.members().stream().filter(member -> !member.isLeader()).toList();
  }

  private static void write(Kvorum etcd, int seconds) {
    for (int i = 0; i < seconds; i++) {
      var unused = etcd.client().keys().submit(Put.of("k", "v"));
      etcd.clock().advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void aSlowLeaderHandsOverToTheFastestFollowerAndNamesItsDisk() {
    try (Kvorum etcd = start(true)) {
      EmbeddedMember slow = etcd.leader();
      EmbeddedMember fastest = followers(etcd).getLast();
      followers(etcd).getFirst().slowDisk(Duration.ofMillis(5));
      fastest.slowDisk(Duration.ofMillis(2));
      slow.slowDisk(SLOW);
      write(etcd, 20);
      assertThat(etcd.leader()).isSameAs(slow);
      write(etcd, 10);
      assertThat(etcd.leader()).isSameAs(fastest);
      assertThat(log.of(HealingStep.SLOW_LEADER)).singleElement().asString()
          .contains("member/wal takes 60ms, but 2ms on member \"" + fastest.name());
    }
  }

  @Test
  void aSlowLeaderStaysWhileTheOnlyFastMemberIsCutOff() {
    try (Kvorum etcd = start(true)) {
      etcd.leader().slowDisk(SLOW);
      followers(etcd).getFirst().slowDisk(SLOW);
      EmbeddedMember fast = followers(etcd).getLast();
      write(etcd, 20);
      fast.cutOff();
      write(etcd, 40);
      assertThat(log.of(HealingStep.SLOW_LEADER)).isEmpty();
      fast.reconnect();
      write(etcd, 40);
      assertThat(etcd.leader()).isSameAs(fast);
    }
  }

  @Test
  void slownessThatFollowsTheLeaderDoublesThePause() {
    try (Kvorum etcd = start(true)) {
      EmbeddedMember first = etcd.leader();
      first.slowDisk(SLOW);
      write(etcd, 30);
      first.repairDisk();
      etcd.leader().slowDisk(SLOW);
      write(etcd, 40);
      etcd.clock().advance(Duration.ofSeconds(570));
      assertThat(log.of(HealingStep.SLOW_LEADER)).singleElement().asString().contains("within 10m0s");
      write(etcd, 30);
      assertThat(log.of(HealingStep.SLOW_LEADER)).hasSize(2).last().asString().contains("within 20m0s");
    }
  }

  @Test
  void aSlowLeaderStaysWithoutSelfHealing() {
    try (Kvorum etcd = start(false)) {
      EmbeddedMember slow = etcd.leader();
      slow.slowDisk(SLOW);
      write(etcd, 40);
      assertThat(etcd.leader()).isSameAs(slow);
    }
  }
}
