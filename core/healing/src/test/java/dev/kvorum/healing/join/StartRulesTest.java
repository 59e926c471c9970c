package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.CLUSTER;
import static dev.kvorum.healing.join.TestMembers.OTHER_CLUSTER;
import static dev.kvorum.healing.join.TestMembers.answer;
import static dev.kvorum.healing.join.TestMembers.config;
import static dev.kvorum.healing.join.TestMembers.failure;
import static dev.kvorum.healing.join.TestMembers.running;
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
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(size), List.of(), size == 1);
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
    OwnLog own = new OwnLog(CLUSTER, self + 1L, log(5, ends.get(self)), false, voters(size), List.of(), size == 1);
    MemberConfig config = config(self + 1L, size);
    return new StartRules(config, own, copies.get(self), new Answers(others, null), LONG_NANOS, completeNanos).decide();
  }

  /// Member 2 runs. The volume of member 3 holds a copy of member 9, which member 3 has replaced.
  @Test
  void aCopyOfAReplacedMemberDoesNotKeepANeededCopyWaiting() {
    MemberStatus.Builder second = running(2, voters(3)).setLog(log(5, 10));
    MemberStatus.Builder replaced = running(9, voters(3)).setIsCopy(true).setLog(log(4, 7));
    Answers answers = new Answers(List.of(answer(2, second), answer(3, replaced)), null);
    OwnLog newer = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(3), List.of(9L), false);
    OwnLog unaware = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(3), List.of(), false);

    assertThat(new StartRules(config(1, 3), newer, true, answers, LONG_NANOS, 0).decide())
        .isInstanceOf(Decision.Start.class);
    assertThat(new StartRules(config(1, 3), unaware, true, answers, LONG_NANOS, 0).decide())
        .isInstanceOf(Decision.Wait.class);
  }

  @Test
  void aMemberBehindAProxyDoesNotConfirmACopy() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(2), List.of(), false);
    EtcdException refusal = EtcdException.of(GrpcCode.UNIMPLEMENTED, PeerMethods.NOT_FORWARDED);
    Answers.Answer hidden = new Answers.Answer(TestMembers.urls(2), MemberStatus.getDefaultInstance(), refusal);
    Answers answers = new Answers(List.of(hidden), null);

    assertThat(new StartRules(config(1, 2), own, true, answers, 0, 0).decide()).isInstanceOf(Decision.Wait.class);
    assertThat(new StartRules(config(1, 2), own, false, answers, 0, 0).decide()).isInstanceOf(Decision.Start.class);
  }

  @Test
  void aRemovedMemberStartsToHearOfThatUnlessItIsACopy() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(2), List.of(), false);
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
    OwnLog own = new OwnLog(CLUSTER, 2, log(5, 10), false, voters(3), List.of(), false);
    Answers answers = answers(List.of(self == 3 ? Other.SILENT : Other.FOLLOWER));
    Decision decision = new StartRules(config(self, 4), own, false, answers, LONG_NANOS, 0).decide();
    assertThat(decision.toString()).containsPattern("belongs to another member: to .*m2.*, not to m" + self);
  }

  @Test
  void aMemberLetsTheOthersElectALeaderFirst() {
    OwnLog own = new OwnLog(CLUSTER, 1, log(5, 10), false, voters(3), List.of(), false);
    Answers answers = answers(List.of(Other.FOLLOWER, Other.FOLLOWER));

    assertThat(new StartRules(config(1, 3), own, false, answers, 0, 0).decide()).isEqualTo(new Decision.Wait(null));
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
