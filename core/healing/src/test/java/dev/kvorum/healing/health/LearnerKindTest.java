package dev.kvorum.healing.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.MemberStatus;
import org.junit.jupiter.api.Test;

class LearnerKindTest {
  /// The leader removes a joining member that falls silent. A read replica would not join again.
  @Test
  void aStartingMemberIsAReadReplicaIfTheLastCommandSaysSo() {
    MemberStatus.Builder byFlags = MemberStatus.newBuilder().setJoinsAutomatically(true);
    MemberStatus starting = byFlags.setPhase(MemberStatus.Phase.CANDIDATE).build();
    MemberStatus running = byFlags.setPhase(MemberStatus.Phase.RUNNING).build();

    assertThat(LearnerKind.of(starting, true)).isEqualTo(LearnerKind.READ_REPLICA);
    assertThat(LearnerKind.of(starting, false)).isEqualTo(LearnerKind.JOINING);
    assertThat(LearnerKind.of(running, true)).isEqualTo(LearnerKind.JOINING);
  }
}
