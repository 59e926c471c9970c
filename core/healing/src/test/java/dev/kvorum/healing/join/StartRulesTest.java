package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.CLUSTER;
import static dev.kvorum.healing.join.TestMembers.OTHER_CLUSTER;
import static dev.kvorum.healing.join.TestMembers.answer;
import static dev.kvorum.healing.join.TestMembers.config;
import static dev.kvorum.healing.join.TestMembers.failure;
import static dev.kvorum.healing.join.TestMembers.running;
import static dev.kvorum.healing.join.TestMembers.urls;
import static dev.kvorum.healing.join.TestMembers.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.healing.join.StartRules.Decision;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 1 starts with a log that ends at entry 10 of term 5.
class StartRulesTest {
  private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// The leaders differ in what they know of member 1.
  private enum Other {
    SILENT, ETCD, EMPTY, STARTING_ON_COPY, FOLLOWER, OF_OTHER_CLUSTER,
    LEADER, LATER_LEADER, LEADER_WITH_MORE_ACKNOWLEDGED, LEADER_WITH_SUCCESSOR;

    boolean isLeader() {
      return compareTo(LEADER) >= 0;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void outdatedDataNeverVotesAndCurrentDataIsNeverGivenUp(int size) {
    MemberConfig config = config(1, size);
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(size), List.of(), size == 1, List.of());
    for (List<Other> others : Combinations.of(List.of(Other.values()), size - 1)) {
      List<Other> leaders = others.stream().filter(Other::isLeader).toList();
      if (leaders.size() > 1) {
        continue; // a leader confirms its leadership before it answers
      }
      Answers answers = answers(others);
      for (boolean isCopy : List.of(false, true)) {
        boolean isOutdated =
            leaders.contains(Other.LEADER_WITH_MORE_ACKNOWLEDGED)
                || leaders.contains(Other.LEADER_WITH_SUCCESSOR)
                || (isCopy && leaders.contains(Other.LATER_LEADER));
        boolean isUnconfirmedCopy =
            isCopy && leaders.isEmpty() && !others.stream().allMatch(Other.STARTING_ON_COPY::equals);
        Class<? extends Decision> expected =
            others.contains(Other.ETCD)
                ? Decision.Start.class
                : isOutdated ? Decision.Outdated.class : isUnconfirmedCopy ? Decision.Wait.class : Decision.Start.class;

        Decision early = new StartRules(config, own, isCopy, answers, 0, 0).decide();
        Decision late = new StartRules(config, own, isCopy, answers, LONG_NANOS, LONG_NANOS).decide();

        assertThat(late).as("%s, copy: %s", others, isCopy).isInstanceOf(expected);
        assertThat(early).as("%s, copy: %s", others, isCopy).isIn(late, new Decision.Wait(null));
      }
    }
  }

  /// Each member has a copy or an original, with a log of one of three ages. No leader answers.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void copiesStartOnlyAsAQuorumThatMustElectTheNewestLog(int size) {
    for (List<Boolean> copies : Combinations.of(List.of(false, true), size)) {
      for (List<Integer> ends : Combinations.of(List.of(10, 11, 12), size)) {
        List<Integer> started = new ArrayList<>();
        for (int i = 0; i < size; i++) {
          if (!copies.get(i) || decideFor(i, copies, ends, 0) instanceof Decision.Start) {
            started.add(ends.get(i));
          }
        }
        int originals = Collections.frequency(copies, false);
        assertThat(started).as("%s %s", copies, ends).hasSize(Math.max(originals, size / 2 + 1));
        assertThat(started.size() == originals || started.contains(Collections.max(ends))).isTrue();
        boolean startsLater = decideFor(0, copies, ends, LONG_NANOS) instanceof Decision.Start;
        assertThat(startsLater).isEqualTo(originals == 0 || decideFor(0, copies, ends, 0) instanceof Decision.Start);
      }
    }
  }

  private static Decision decideFor(int self, List<Boolean> copies, List<Integer> ends, long completeNanos) {
    int size = copies.size();
    List<Answers.Answer> others = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      MemberStatus.Builder status = MemberStatus.newBuilder().setPhase(MemberStatus.Phase.CHECKING);
      status.setClusterId(CLUSTER).setMemberId(i + 1L).setIsCopy(copies.get(i)).setLog(log(5, ends.get(i)));
      others.add(answer(i + 1L, status));
    }
    others.remove(self);
    OwnLog own =
        new OwnLog(CLUSTER, self + 1L, log(5, ends.get(self)), false, voters(size), List.of(), size == 1, List.of());
    MemberConfig config = config(self + 1L, size);
    return new StartRules(config, own, copies.get(self), new Answers(others, null), LONG_NANOS, completeNanos).decide();
  }

  /// Member 2 runs. The volume of member 3 holds a copy of member 9, which member 3 has replaced.
  @Test
  void aCopyOfAReplacedMemberDoesNotKeepANeededCopyWaiting() {
    MemberStatus.Builder second = running(2, voters(3)).setLog(log(5, 10));
    MemberStatus.Builder replaced = running(9, voters(3)).setIsCopy(true).setLog(log(4, 7));
    Answers answers = new Answers(List.of(answer(2, second), answer(3, replaced)), null);
    OwnLog newer = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(3), List.of(9L), false, List.of());
    OwnLog unaware = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(3), List.of(), false, List.of());

    assertThat(new StartRules(config(1, 3), newer, true, answers, LONG_NANOS, 0).decide())
        .isInstanceOf(Decision.Start.class);
    assertThat(new StartRules(config(1, 3), unaware, true, answers, LONG_NANOS, 0).decide())
        .isInstanceOf(Decision.Wait.class);
  }

  @Test
  void aMemberBehindAProxyDoesNotConfirmACopy() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(2), List.of(), false, List.of());
    EtcdException refusal = EtcdException.of(GrpcCode.UNIMPLEMENTED, PeerMethods.NOT_FORWARDED);
    Answers.Answer hidden = new Answers.Answer(urls(2), MemberStatus.getDefaultInstance(), refusal);
    Answers answers = new Answers(List.of(hidden), null);

    assertThat(new StartRules(config(1, 2), own, true, answers, 0, 0).decide()).isInstanceOf(Decision.Wait.class);
    assertThat(new StartRules(config(1, 2), own, false, answers, 0, 0).decide()).isInstanceOf(Decision.Start.class);
  }

  @Test
  void aRemovedMemberStartsToHearOfThatUnlessItIsACopy() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(2), List.of(), false, List.of());
    MemberStatus.Builder leader = running(2, List.of(TestMembers.voter(2)));
    leader.setRecord(LeaderRecord.newBuilder().setIsRemoved(true));
    Answers answers = new Answers(List.of(answer(2, leader)), null);

    assertThat(new StartRules(config(1, 2), own, true, answers, 0, 0).decide()).isInstanceOf(Decision.Wait.class);
    assertThat(new StartRules(config(1, 2), own, false, answers, 0, 0).decide()).isInstanceOf(Decision.Start.class);
  }

  /// Member 3 is on the list of the directory, and member 4 is not.
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void theDirectoryOfAnotherMemberIsNamedAsSuch(int self) {
    OwnLog own = new OwnLog(CLUSTER, 2, log(5, 10), false, voters(3), List.of(), false, List.of());
    Answers answers = answers(List.of(self == 3 ? Other.SILENT : Other.FOLLOWER));
    Decision decision = new StartRules(config(self, 4), own, false, answers, LONG_NANOS, 0).decide();
    assertThat(decision.toString()).containsPattern("belongs to another member: to .*m2.*, not to m" + self);
  }

  @Test
  void aMemberLetsTheOthersElectALeaderFirst() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(3), List.of(), false, List.of());
    Answers answers = answers(List.of(Other.FOLLOWER, Other.FOLLOWER));

    assertThat(new StartRules(config(1, 3), own, false, answers, 0, 0).decide()).isEqualTo(new Decision.Wait(null));
  }

  /// Member 1 knows only of member 2, which names the leader.
  @Test
  void aRemovedMemberWaitsForALeaderThatItHasNotAskedYet() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(2), List.of(), false, List.of());
    Answers answers = new Answers(List.of(answer(2, running(2, voters(4).subList(1, 4)))), null);

    assertThat(new StartRules(config(1, 2), own, false, answers, 0, 0).decide()).isEqualTo(new Decision.Wait(null));
  }

  @Test
  void aForcedMemberDoesNotWaitForTheLeaderOfThoseThatItHasRemoved() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(1), List.of(2L, 3L, 4L), true, List.of());
    Answers answers = new Answers(List.of(answer(2, running(2, voters(4).subList(1, 4)))), null);

    assertThat(new StartRules(config(1, 4), own, false, answers, 0, 0).decide()).isInstanceOf(Decision.Start.class);
  }

  /// What runs at the listed address of a removed member.
  private enum Former {
    SILENT, ETCD, EMPTY, DAMAGED, REMOVED, FORCED, OTHER_CLUSTER, OTHER_CLUSTER_STARTING, OLD_REPLICA,
    /// These may have this member, or a newer log.
    OTHER_CLUSTER_WITH_THIS_URL, OLDER_RELEASE_STARTING, ADDED_AGAIN
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void anOriginalWaitsOnlyForAListedClusterThatMayExpectIt(int size) {
    for (List<Former> formers : Combinations.of(List.of(Former.values()), 2)) {
      boolean isExpected =
          formers.contains(Former.OTHER_CLUSTER_WITH_THIS_URL) || formers.contains(Former.OLDER_RELEASE_STARTING);

      assertThat(afterShrinking(size, formers, false, true))
          .as("%s", formers)
          .isInstanceOf(size == 1 && isExpected ? Decision.Wait.class : Decision.Start.class);
    }
  }

  /// The voters are all copies.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void copiesStartWithoutFormerMembersOnlyIfTheseCannotBeAMajorityWithNewerData(int size) {
    List<Former> unknown =
        List.of(Former.DAMAGED, Former.OTHER_CLUSTER_WITH_THIS_URL, Former.OLDER_RELEASE_STARTING, Former.ADDED_AGAIN);
    for (List<Former> formers : Combinations.of(List.of(Former.values()), 2)) {
      int silent = Collections.frequency(formers, Former.SILENT) + Collections.frequency(formers, Former.ETCD);
      for (boolean areRecorded : List.of(false, true)) {
        boolean starts = Collections.disjoint(formers, unknown) && (silent == 0 || (areRecorded && silent < size));

        assertThat(afterShrinking(size, formers, true, areRecorded))
            .as("%s, recorded: %s", formers, areRecorded)
            .isInstanceOf(starts ? Decision.Start.class : Decision.Wait.class);
      }
    }
  }

  /// The original may lag, and member 3 may have joined again. Only one of three members has then lost data.
  @Test
  void aCopyBesideAnOriginalWaitsForASilentFormerMember() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(2), List.of(3L), false, List.of(urls(3)));
    Answers.Answer original = answer(2, running(2, voters(2)).setLog(log(5, 10)));
    Answers answers = new Answers(List.of(original, failure(3, GrpcCode.UNAVAILABLE)), null);

    assertThat(new StartRules(config(1, 3), own, true, answers, LONG_NANOS, LONG_NANOS).decide())
        .isInstanceOf(Decision.Wait.class);
  }

  @Test
  void theOnlyVoterStartsOnACopyAtANewAddressUnlessItsOriginalRuns() {
    MemberConfig moved = config(1, 1).withAdvertised(urls(7), List.of());
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(1), List.of(), true, List.of());
    Answers silent = new Answers(List.of(failure(1, GrpcCode.UNAVAILABLE)), null);
    Answers original = new Answers(List.of(answer(1, running(1, voters(1)))), null);

    assertThat(new StartRules(moved, own, true, silent, LONG_NANOS, 0).decide()).isInstanceOf(Decision.Start.class);
    assertThat(new StartRules(moved, own, true, original, LONG_NANOS, 0).decide()).isInstanceOf(Decision.Wait.class);
  }

  private static Decision afterShrinking(int size, List<Former> formers, boolean isCopy, boolean areRecorded) {
    List<Answers.Answer> others = new ArrayList<>();
    for (long n = 2; n <= size; n++) {
      others.add(answer(n, checking(CLUSTER, n).setIsCopy(isCopy).setLog(log(5, 10))));
    }
    List<Long> removed = List.of(size + 1L, size + 2L);
    removed.forEach(n -> others.add(answerOf(formers.get(removed.indexOf(n)), n)));
    List<List<String>> recorded = areRecorded ? removed.stream().map(TestMembers::urls).toList() : List.of();
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(size), removed, size == 1, recorded);
    MemberConfig config = config(1, size + 2);
    return new StartRules(config, own, isCopy, new Answers(others, null), LONG_NANOS, LONG_NANOS).decide();
  }

  private static MemberStatus.Builder checking(long clusterId, long id) {
    return MemberStatus.newBuilder().setPhase(MemberStatus.Phase.CHECKING).setClusterId(clusterId).setMemberId(id);
  }

  private static Answers.Answer answerOf(Former former, long n) {
    MemberStatus.Builder alone = running(n, List.of(TestMembers.voter(n)));
    MemberStatus.Builder withThisUrl = running(n, voters((int) n)).setLog(log(5, 9));
    MemberStatus.Builder candidate = MemberStatus.newBuilder().setPhase(MemberStatus.Phase.CANDIDATE);
    return switch (former) {
      case SILENT -> failure(n, GrpcCode.UNAVAILABLE);
      case ETCD -> failure(n, GrpcCode.UNIMPLEMENTED);
      case EMPTY -> answer(n, candidate);
      case DAMAGED -> answer(n, candidate.setIsDamaged(true));
      case REMOVED -> answer(n, withThisUrl);
      case FORCED -> answer(n, alone.setRecord(LeaderRecord.newBuilder().setIsRemoved(true)));
      case OTHER_CLUSTER -> answer(n, alone.setClusterId(OTHER_CLUSTER).setRecord(LeaderRecord.newBuilder()));
      case OTHER_CLUSTER_STARTING -> answer(n, checking(OTHER_CLUSTER, n).addAllStoredPeerUrls(urls(n)));
      case OLD_REPLICA -> answer(n, withThisUrl.setClusterId(OTHER_CLUSTER).setIsReadReplica(true));
      case OTHER_CLUSTER_WITH_THIS_URL -> answer(n, checking(OTHER_CLUSTER, n).addAllStoredPeerUrls(urls(1)));
      case OLDER_RELEASE_STARTING -> answer(n, checking(OTHER_CLUSTER, n));
      case ADDED_AGAIN -> answer(n, withThisUrl.setMemberId(n + 10).setLog(log(5, 20)));
    };
  }

  private static LogOutline log(long term, long lastIndex) {
    TermRun.Builder run = TermRun.newBuilder().setTerm(term).setFirstIndex(1);
    return LogOutline.newBuilder().addRuns(run).setLastIndex(lastIndex).setTerm(term).build();
  }

  private static Answers answers(List<Other> others) {
    List<ClusterMember> members = voters(others.size() + 1);
    List<Answers.Answer> answers = new ArrayList<>();
    for (Other other : others) {
      long n = answers.size() + 2L;
      MemberStatus.Builder status = running(n, members);
      LeaderRecord.Builder record = LeaderRecord.newBuilder().setTerm(5).setMatchIndex(10);
      answers.add(
          switch (other) {
            case SILENT -> failure(n, GrpcCode.UNAVAILABLE);
            case ETCD -> failure(n, GrpcCode.UNIMPLEMENTED);
            case EMPTY -> answer(n, status.clear().setPhase(MemberStatus.Phase.CANDIDATE));
            case STARTING_ON_COPY ->
                answer(n, status.clear().setPhase(MemberStatus.Phase.CHECKING).setClusterId(CLUSTER).setIsCopy(true));
            case FOLLOWER -> answer(n, status);
            case OF_OTHER_CLUSTER -> answer(n, status.setClusterId(OTHER_CLUSTER).clearMembers().setRecord(record));
            case LEADER -> answer(n, status.setRecord(record));
            case LATER_LEADER -> answer(n, status.setRecord(record.setTerm(6).setMatchIndex(0)));
            case LEADER_WITH_MORE_ACKNOWLEDGED -> answer(n, status.setRecord(record.setMatchIndex(11)));
            case LEADER_WITH_SUCCESSOR -> answer(n, status.setRecord(record.setMatchIndex(0).setIsRemoved(true)));
          });
    }
    return new Answers(answers, null);
  }
}
