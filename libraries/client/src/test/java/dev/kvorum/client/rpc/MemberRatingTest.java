package dev.kvorum.client.rpc;

import static dev.kvorum.client.rpc.MemberRating.Rank.FAR;
import static dev.kvorum.client.rpc.MemberRating.Rank.NEAR;
import static dev.kvorum.client.rpc.MemberRating.Rank.UNHEALTHY;
import static dev.kvorum.client.rpc.MemberRating.Rank.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemberRatingTest {
  private static final long SECOND = 1_000_000_000;

  private final MemberRating first = new MemberRating(0);
  private final MemberRating second = new MemberRating(0);
  private final MemberRating third = new MemberRating(0);
  private final List<MemberRating> all = List.of(first, second, third);

  private List<MemberRating.Rank> ranks() {
    MemberRating.compare(all);
    return all.stream().map(MemberRating::rank).toList();
  }

  private List<MemberRating.Rank> measure(double... millis) {
    for (int i = 0; i < millis.length; i++) {
      all.get(i).checkPassed(0, (long) (millis[i] * 1_000_000));
    }
    return ranks();
  }

  /// The second in which a watch leaves the member, or -1.
  private int secondOfMove(MemberRating member) {
    return IntStream.range(0, 100).filter(now -> member.shouldWatchMove(now * SECOND, all)).findFirst().orElse(-1);
  }

  @Test
  void theMembersOfTheClientsZoneShareItsCalls() {
    assertThat(ranks()).containsOnly(UNKNOWN);
    assertThat(measure(0.1, 0.9, 2)).containsExactly(NEAR, NEAR, FAR);
  }

  @Test
  void farMembersOfAboutEqualDistanceShareTheCalls() {
    assertThat(measure(40, 55, 90)).containsExactly(NEAR, NEAR, FAR);
  }

  @Test
  void slowAnswersUnderLoadChangeNoRank() {
    measure(0.2, 0.2, 30);
    for (int i = 0; i < 100; i++) {
      assertThat(measure(i % 10 == 9 ? 0.3 : 80, 0.2, 30)).containsExactly(NEAR, NEAR, FAR);
    }
  }

  @Test
  void aDistanceThatVariesAroundTheLimitChangesTheRankOnce() {
    assertThat(measure(10, 17, 50)).containsExactly(NEAR, FAR, FAR);
    for (int i = 0; i < 500; i++) {
      assertThat(measure(10, i / 50 % 2 == 0 ? 15 : 19, 50)).containsExactly(NEAR, NEAR, FAR);
    }
  }

  @Test
  void aLastingChangeOfTheDistancesChangesTheRanks() {
    measure(1, 30, 30);
    IntStream.range(0, 20).forEach(i -> measure(30, 1, 30));

    assertThat(ranks()).containsExactly(FAR, NEAR, FAR);
  }

  @Test
  void theNextNearestMemberStandsInWhileAMemberIsNotServing() {
    measure(1, 20, 80);

    first.checkFailed();

    assertThat(ranks()).containsExactly(UNHEALTHY, NEAR, FAR);
    assertThat(first.isCheckDue(0)).isTrue();
    assertThat(measure(1)).containsExactly(NEAR, FAR, FAR);
  }

  @Test
  void afterAFailedCallOnlyALinearizableReadRestoresTheRank() {
    measure(1, 20, 20);

    first.callFailed(10 * SECOND);

    assertThat(measure(1)).containsExactly(UNHEALTHY, NEAR, NEAR);
    assertThat(first.isReadDue(10 * SECOND, true)).isFalse();
    assertThat(first.isReadDue(11 * SECOND, false)).isTrue();
    first.readEnded(true, 11 * SECOND);
    assertThat(ranks()).containsExactly(NEAR, FAR, FAR);
  }

  @Test
  void aSlowCallOrAWatchOnlyAsksForARead() {
    measure(1, 20, 20);
    assertThat(first.isReadDue(5 * SECOND, false)).isFalse();
    assertThat(first.isReadDue(5 * SECOND, true)).isTrue();

    first.callWasSlow();

    assertThat(first.isReadDue(0, false)).isTrue();
    assertThat(ranks()).containsExactly(NEAR, FAR, FAR);
    first.readEnded(false, SECOND);
    assertThat(ranks()).containsExactly(UNHEALTHY, NEAR, NEAR);
  }

  @Test
  void aWatchLeavesAnUnhealthyMemberSoonAndAFarMemberLate() {
    measure(1, 20, 20);
    third.checkFailed();

    assertThat(all.stream().map(this::secondOfMove)).containsExactly(-1, 30, 3);
  }

  @Test
  void aWatchStaysIfNoMemberIsHealthy() {
    measure(1, 20, 20);
    all.forEach(MemberRating::checkFailed);

    assertThat(all.stream().map(this::secondOfMove)).containsOnly(-1);
  }

  @Test
  void aWatchDoesNotReturnToANearMemberWhereItWasSilent() {
    measure(1, 20, 20);
    first.watchWasSilent();

    assertThat(secondOfMove(second)).isEqualTo(-1);
  }
}
