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
  private long othersApplied;
  private boolean othersMayHaveLeader = true;
  private boolean anyMakesNoReports;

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
      OtherVoters others = new OtherVoters(othersApplied, othersMayHaveLeader, anyMakesNoReports);
      availability.tick(
          new Availability.Observation(hasLeader, committed, applied, isLogStalled, isInstalling, others));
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
    othersApplied = 5;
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
    othersApplied = 1;
    pass(100);
    hasLeader = false;
    pass(100);

    assertThat(events)
        .containsExactly("40 apply_stalled, away", "60 apply_stalled", "130 leader lost", "140 no_leader");
  }

  @Test
  void aSlowMemberServesIfTheOthersAreAsSlow() {
    isLogStalled = true;
    committed = 1_000_000;
    for (; applied < 20; applied++) {
      othersApplied = applied + 1;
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
  void clientsStayUntilAnotherMemberIsAhead() {
    isLogStalled = true;
    pass(100);
    assertThat(availability.status().othersDoBetter()).isFalse();
    othersApplied = 1;
    pass(30);

    assertThat(events).containsExactly("40 wal_stalled", "101 wal_stalled, away", "121 wal_stalled");
  }

  @Test
  void clientsStayIfNoMemberHasALeader() {
    pass(1);
    hasLeader = false;
    othersMayHaveLeader = false;
    pass(100);

    assertThat(events).containsExactly("31 leader lost", "41 no_leader");
  }

  @Test
  void etcdIsAssumedToApplyWhatIsCommitted() {
    anyMakesNoReports = true;
    isLogStalled = true;
    pass(50);
    committed = 1;
    pass(1);

    assertThat(events).containsExactly("40 wal_stalled", "51 wal_stalled, away");
  }

  /// The others apply two entries in each tick. This member applies one until it is `lagTicks` behind.
  private void passBehind(int count, int lagTicks) {
    for (int i = 0; i < count; i++) {
      othersApplied += 2;
      committed = othersApplied;
      applied = Math.max(applied + 1, othersApplied - 2L * lagTicks);
      pass(1);
    }
  }

  @Test
  void aMemberThatStaysFarBehindSendsItsClientsAwayOnce() {
    passBehind(100, 0);
    passBehind(100, 3 * ELECTION);
    passBehind(60, 5 * ELECTION);
    passBehind(40, 0);
    assertThat(events).isEmpty();

    passBehind(330, 5 * ELECTION);
    passBehind(100, 2 * ELECTION);
    passBehind(1, 0);

    assertThat(events).containsExactly("450 lagging, away", "470 lagging", "731 serving");
  }

  @Test
  void outagesThatFollowEachOtherSendClientsAwayEverMoreRarely() {
    for (int i = 0; i < 100; i++) {
      hasLeader = true;
      pass(1);
      hasLeader = false;
      pass(49);
    }
    hasLeader = true;
    pass(5_000);
    for (int i = 0; i < 3; i++) {
      hasLeader = false;
      pass(49);
      hasLeader = true;
      pass(1);
    }

    assertThat(events.stream().filter(event -> event.endsWith("away")).map(event -> event.split(" ")[0]))
        .containsExactly("41", "141", "341", "741", "1541", "3141", "4741", "10040", "10140");
  }

  @Test
  void aStartingMemberHasNoOutage() {
    hasLeader = false;
    pass(100);

    assertThat(availability.status()).isEqualTo(ServingStatus.SERVING);
  }
}
