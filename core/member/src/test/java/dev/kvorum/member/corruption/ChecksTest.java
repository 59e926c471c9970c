package dev.kvorum.member.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.corruption.CompactHashCheck.Verdict;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// What follows from the hashes that members tell: etcd's rules, case by case. Member 1 compares.
class ChecksTest {
  private static Survey.Answer<KeyHash> told(long id, long revision, int hash, long compactRevision) {
    return new Survey.Given<>(
        ClusterMember.voter(id, List.of("http://m" + id)), new KeyHash(revision, hash, compactRevision, revision));
  }

  private static Survey.Answer<KeyHash> refused(long id, EtcdError why) {
    return new Survey.Missing<>(ClusterMember.voter(id, List.of("http://m" + id)), EtcdException.of(why));
  }

  @Nested
  class Initial {
    private final InitialCheck check = new InitialCheck(1, new KeyHash(20, 7, 10, 20));

    @Test
    void whoeverHasTheSameHashAgrees() {
      assertThat(check.passes(List.of(told(2, 25, 7, 10), told(3, 20, 7, 10)))).isTrue();
    }

    @Test
    void oneOtherHashIsEnoughToRefuse() {
      assertThat(check.passes(List.of(told(2, 25, 7, 10), told(3, 20, 8, 10)))).isFalse();
    }

    @Test
    void aHashBehindAnotherCompactionSaysNothing() {
      assertThat(check.passes(List.of(told(2, 25, 8, 15)))).isTrue();
    }

    @Test
    void whoCannotTellSaysNothing() {
      assertThat(
              check.passes(
                  List.of(
                      refused(2, EtcdError.FUTURE_REV),
                      refused(3, EtcdError.COMPACTED),
                      refused(4, EtcdError.STOPPED))))
          .isTrue();
    }
  }

  @Nested
  class Periodic {
    private final KeyHash before = new KeyHash(20, 7, 10, 20);
    private final PeriodicCheck check = new PeriodicCheck(1, before, new KeyHash(22, 9, 12, 22));

    @Test
    void nobodyIsAccusedWhoHoldsWhatTheLeaderHeldOrCannotBeCompared() {
      assertThat(
              check.accused(
                  List.of(told(2, 22, 7, 10), told(3, 21, 8, 12), refused(4, EtcdError.FUTURE_REV))))
          .isEmpty();
    }

    @Test
    void anotherHashBehindTheSameCompactionIsWrong() {
      assertThat(check.accused(List.of(told(2, 21, 7, 10), told(3, 20, 8, 10)))).hasValue(3);
    }

    @Test
    void aFollowerCannotBeAheadOfItsLeader() {
      assertThat(check.accused(List.of(told(2, 23, 7, 10)))).hasValue(2);
      assertThat(check.accused(List.of(told(2, 22, 7, 13)))).hasValue(2);
    }

    /// There is one alarm per check, and the next finds the others.
    @Test
    void theFirstToDifferIsAccused() {
      assertThat(check.accused(List.of(told(2, 20, 8, 10), told(3, 20, 9, 10)))).hasValue(2);
    }

    @Test
    void aLeaderWhoseOwnPastChangesAccusesItself() {
      PeriodicCheck changed = new PeriodicCheck(1, before, new KeyHash(20, 8, 10, 20));
      assertThat(changed.accused(List.of(told(2, 20, 8, 10)))).hasValue(1);
      assertThat(new PeriodicCheck(1, before, new KeyHash(20, 8, 15, 20)).accused(List.of())).isEmpty();
    }
  }

  @Nested
  class Compacted {
    private final CompactHashCheck check = new CompactHashCheck(1, new KvHash(7, 10, 20));

    @Test
    void itIsDecidedOnceEverybodyHasToldTheSame() {
      assertThat(check.judge(List.of(told(2, 30, 7, 10), told(3, 30, 7, 10)))).isEqualTo(new Verdict.Equal());
      assertThat(check.judge(List.of(told(2, 30, 7, 10), refused(3, EtcdError.STOPPED))))
          .isEqualTo(new Verdict.Open());
      assertThat(check.judge(List.of(told(2, 30, 7, 10), told(3, 30, 8, 15)))).isEqualTo(new Verdict.Open());
    }

    @Test
    void whoDiffersFromTheMajorityIsAccused() {
      assertThat(check.judge(List.of(told(2, 30, 7, 10), told(3, 30, 8, 10))))
          .isEqualTo(new Verdict.Corrupt(List.of(3L)));
      assertThat(check.judge(List.of(told(2, 30, 8, 10), told(3, 30, 8, 10))))
          .as("the leader itself")
          .isEqualTo(new Verdict.Corrupt(List.of(1L)));
    }

    /// A majority means more than half of all members, not of those that responded.
    @Test
    void withoutAMajorityTheClusterIsAccused() {
      Verdict cluster = new Verdict.Corrupt(List.of(0L));
      assertThat(check.judge(List.of(told(2, 30, 8, 10)))).isEqualTo(cluster);
      assertThat(
              check.judge(
                  List.of(
                      told(2, 30, 7, 10), told(3, 30, 8, 10), refused(4, EtcdError.STOPPED),
                      refused(5, EtcdError.STOPPED))))
          .isEqualTo(cluster);
    }
  }
}
