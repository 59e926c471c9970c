package dev.kvorum.member.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.ServingStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AvailabilityTest {
  private static final int ELECTION = 10;
  private static final long TICK_NANOS = 100_000_000;
  private static final RaftStatus FOLLOWING = new RaftStatus(1, 2, false, false, 0);

  private final List<String> events = new ArrayList<>();
  private final Availability availability = new Availability(ELECTION, TICK_NANOS, new Recorder());
  private int ticks;
  private boolean hasLeader = true;
  private long committed;
  private long applied;
  private boolean isLogStalled;
  private boolean isInstalling;
  private boolean othersAreAQuorum = true;

  private final class Recorder implements Lifecycle {
    @Override
    public void leaderLost() {
      events.add(ticks + " leader lost");
    }

    @Override
    public void servingChanged() {
      ServingStatus status = availability.status();
      String outage = status.outage() == null ? "serving" : status.outage().label();
      events.add(ticks + " " + outage + (status.sendsClientsAway() ? ", away" : ""));
    }
  }

  private void pass(int count) {
    for (int i = 0; i < count; i++) {
      ticks++;
      if (hasLeader) {
        availability.changed(FOLLOWING, FOLLOWING);
      }
      availability.tick(
          new Availability.Observation(hasLeader, committed, applied, isLogStalled, isInstalling, othersAreAQuorum));
    }
  }

  @Test
  void aMemberThatIsCutOffSendsItsClientsAwayOnceForEachOutage() {
    pass(100);
    for (int i = 0; i < 2; i++) {
      hasLeader = false;
      pass(900);
      hasLeader = true;
      pass(100);
    }

    assertThat(events)
        .containsExactly(
            "130 leader lost", "140 no_leader, away", "160 no_leader", "1001 serving",
            "1130 leader lost", "1140 no_leader, away", "1160 no_leader", "2001 serving");
  }

  @Test
  void electionsDisturbNoClient() {
    for (int i = 0; i < 5; i++) {
      hasLeader = true;
      pass(1);
      hasLeader = false;
      pass(3 * ELECTION - 1);
    }

    assertThat(events).isEmpty();
  }

  @Test
  void aStalledWalIsAnOutageUntilAnEntryIsApplied() {
    isLogStalled = true;
    committed = 5;
    pass(45);
    isLogStalled = false;
    pass(1);
    applied = 1;
    pass(1);

    assertThat(events).containsExactly("40 wal_stalled, away", "47 serving");
  }

  @Test
  void aSecondCauseDoesNotSendClientsAwayAgain() {
    committed = 1;
    pass(100);
    hasLeader = false;
    pass(100);

    assertThat(events)
        .containsExactly("40 apply_stalled, away", "60 apply_stalled", "130 leader lost", "140 no_leader");
  }

  @Test
  void aSlowMemberServesHoweverFarBehindItIs() {
    isLogStalled = true;
    committed = 1_000_000;
    for (; applied < 20; applied++) {
      pass(4 * ELECTION - 1);
    }

    assertThat(events).isEmpty();
  }

  @Test
  void theInstallationOfASnapshotIsNoOutage() {
    committed = 1_000_000;
    isInstalling = true;
    pass(1_000);

    assertThat(events).isEmpty();
  }

  @Test
  void clientsStayIfNoOtherMemberCanServeWithoutThisOne() {
    othersAreAQuorum = false;
    isLogStalled = true;
    pass(100);

    assertThat(events).containsExactly("40 wal_stalled");
  }

  @Test
  void aStartingMemberHasNoOutage() {
    hasLeader = false;
    pass(100);

    assertThat(availability.status()).isEqualTo(ServingStatus.SERVING);
  }
}
