package dev.kvorum.embed;

import static dev.kvorum.embed.KvorumTest.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.client.Put;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(600)
class PlacementTest {
  private static final Duration MASKED = Duration.ofSeconds(5);
  private static final Duration PREFERRED = Duration.ofSeconds(15);

  @RegisterExtension final Leftovers leftovers = new Leftovers();

  private static Kvorum.Builder three() {
    return Kvorum.builder().members(3).manualClock();
  }

  private static List<EmbeddedMember> followers(Kvorum etcd) {
    return etcd.members().stream().filter(member -> !member.isLeader()).toList();
  }

  @Test
  void aCutLinkIsMaskedAndTheLeaderStaysAfterItIsRestored() {
    try (Kvorum etcd = three().start()) {
      EmbeddedMember leader = etcd.leader();
      EmbeddedMember stranded = followers(etcd).getFirst();
      EmbeddedMember third = followers(etcd).getLast();

      leader.cutLink(stranded);
      var put = stranded.client().keys().submit(Put.of("lost", "on the link"));
      etcd.clock().advance(Duration.ofMillis(500));
      assertThat(put).isNotCompleted();
      etcd.clock().advance(MASKED.minusMillis(500));

      assertThat(etcd.leader()).isEqualTo(third);
      stranded.client().keys().put("k", "v");
      assertThat(etcd.members()).allMatch(member -> value(member.client(), "k").equals("v"));
      stranded.restoreLink(leader);
      etcd.clock().advance(PREFERRED);
      assertThat(etcd.leader()).isEqualTo(third);
    }
  }

  @Test
  void aCutLinkOutlastsARestartAndAReconnect() {
    try (Kvorum etcd = three().start()) {
      EmbeddedMember one = followers(etcd).getFirst();
      EmbeddedMember other = followers(etcd).getLast();
      one.cutLink(other);
      one.restart();
      other.reconnect();
      etcd.leader().kill();
      etcd.clock().advance(MASKED);
      assertThat(etcd.members()).noneMatch(EmbeddedMember::isLeader);

      one.restoreLink(other);
      etcd.clock().advance(MASKED);
      assertThat(etcd.leader()).isIn(one, other);
    }
  }

  @Test
  void theMemberWithTheHighestPriorityLeadsWhileItRuns() {
    Kvorum.Builder builder =
        three().memberFlag("member-2", "leader-priority", "1").memberFlag("member-3", "leader-priority", "2");
    try (Kvorum etcd = builder.start()) {
      EmbeddedMember preferred = etcd.member("member-3");
      assertThat(etcd.leader()).isNotEqualTo(preferred);
      etcd.clock().advance(PREFERRED);
      assertThat(etcd.leader()).isEqualTo(preferred);

      preferred.restart();
      assertThat(etcd.leader().name()).isEqualTo("member-2");
      etcd.clock().advance(PREFERRED.multipliedBy(2)); // with the pause between two transfers
      assertThat(etcd.leader()).isEqualTo(preferred);
    }
  }

  @Test
  void aLinkAndAFlagNeedAMemberOfTheSameCluster() {
    try (Kvorum etcd = Kvorum.start(); Kvorum other = Kvorum.start()) {
      for (Kvorum owner : List.of(etcd, other)) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> etcd.leader().cutLink(owner.leader()))
            .withMessageContaining("another member of the same Kvorum");
      }
    }
    assertThatIllegalArgumentException()
        .isThrownBy(three().memberFlag("member-4", "leader-priority", "1")::start)
        .withMessageContaining("unknown member \"member-4\"; the last is member-3");
    assertThatIllegalArgumentException()
        .isThrownBy(three().memberFlag("member-1", "name", "a")::start)
        .withMessageContaining("contradicts members(3)");
    assertThatIllegalArgumentException().isThrownBy(() -> three().memberFlag("member-1", "data-dir", "a"));
  }
}
