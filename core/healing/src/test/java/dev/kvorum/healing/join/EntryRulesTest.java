package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.CLUSTER;
import static dev.kvorum.healing.join.TestMembers.OTHER_CLUSTER;
import static dev.kvorum.healing.join.TestMembers.answer;
import static dev.kvorum.healing.join.TestMembers.config;
import static dev.kvorum.healing.join.TestMembers.failure;
import static dev.kvorum.healing.join.TestMembers.running;
import static dev.kvorum.healing.join.TestMembers.urls;
import static dev.kvorum.healing.join.TestMembers.voter;
import static dev.kvorum.healing.join.TestMembers.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.join.EntryRules.Decision;
import dev.kvorum.healing.join.EntryRules.MayFound;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.testing.Combinations;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The first or the last member of the list has no data, and offers the ID 99.
class EntryRulesTest {
  private static final long ID = 99;
  private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// The leaders differ in what they know of that ID.
  private enum Other {
    SILENT, ETCD, EMPTY, EMPTY_WITH_OTHER_LIST, RESTORING, ONLY_RESTORING,
    FOLLOWER, OF_OTHER_CLUSTER, LEADER, LEADER_WITH_ID, LEADER_WITH_USED_ID
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void oneMemberFoundsAndOnlyIfAllHaveBeenEmptyForAWhile(int size) {
    for (long self : List.of(1, size)) {
      MemberConfig config = config(self, size);
      Function<List<Other>, Answers> answersOf = answers(config, self, size);
      for (List<Other> others : Combinations.of(List.of(Other.values()), size - 1)) {
        Answers answers = answersOf.apply(others);
        boolean areAllEmpty = others.stream().allMatch(Other.EMPTY::equals);

        assertThat(founds(new EntryRules(config, ID, 0, MayFound.EMPTY, answers, LONG_NANOS)))
            .as("member %d beside %s", self, others)
            .isEqualTo(self == 1 && areAllEmpty);
        if (areAllEmpty) {
          assertThat(founds(new EntryRules(config, ID, 0, MayFound.NONE, answers, LONG_NANOS))).isFalse();
          assertThat(founds(new EntryRules(config, ID, 0, MayFound.EMPTY, answers, 0))).isFalse();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void oneMemberRestoresAndOnlyIfAllAreEmptyAndHaveTheFlag(int size) {
    for (long self : List.of(1, size)) {
      MemberConfig config = config(self, size);
      Function<List<Other>, Answers> answersOf = answers(config, self, size);
      for (List<Other> others : Combinations.of(List.of(Other.values()), size - 1)) {
        Answers answers = answersOf.apply(others);
        boolean restores = self == 1 && List.of(Other.RESTORING, Other.ONLY_RESTORING).containsAll(others);
        for (MayFound own : List.of(MayFound.RESTORED, MayFound.RESTORED_OR_EMPTY)) {
          EntryRules rules = new EntryRules(config, ID, 0, own, answers, LONG_NANOS);
          Decision decision = rules.decide();
          assertThat(decision instanceof Decision.Enter(Origin.Founder _)).isFalse();
          assertThat(decision instanceof Decision.Restore).as("%d beside %s", self, others).isEqualTo(restores);
          if (decision instanceof Decision.Restore(Decision withoutBackup)) {
            assertThat(withoutBackup instanceof Decision.Enter)
                .isEqualTo(own == MayFound.RESTORED_OR_EMPTY && !others.contains(Other.ONLY_RESTORING));
            assertThat(new EntryRules(config, ID, 0, own, answers, 0).decide()).isInstanceOf(Decision.Wait.class);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void aMemberJoinsOnlyOneClusterAndUnderAnIdThatHasNeverBeenUsed(int size) {
    MemberConfig config = config(1, size);
    Function<List<Other>, Answers> answersOf = answers(config, 1, size);
    for (List<Other> others : Combinations.of(List.of(Other.values()), size - 1)) {
      Answers answers = answersOf.apply(others);
      boolean mayJoin =
          others.contains(Other.LEADER_WITH_ID)
              && !others.contains(Other.LEADER_WITH_USED_ID)
              && !others.contains(Other.OF_OTHER_CLUSTER);

      Decision ofThisCluster = new EntryRules(config, ID, CLUSTER, MayFound.NONE, answers, LONG_NANOS).decide();
      Decision ofThirdCluster =
          new EntryRules(config, ID, OTHER_CLUSTER + 1, MayFound.NONE, answers, LONG_NANOS).decide();

      assertThat(ofThisCluster instanceof Decision.Enter).as("%s", others).isEqualTo(mayJoin);
      assertThat(ofThirdCluster).as("%s", others).isNotInstanceOfAny(Decision.Enter.class, Decision.AskLeader.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void withoutALeaderOnlyTheSecondVoterTakesAnIdFromAnOperator(int others) {
    MemberConfig config = config(5, 5);
    ClusterMember added = ClusterMember.voter(5, urls(5));
    for (ClusterMember entry : List.of(added, ClusterMember.learner(5, urls(5)), voter(5))) {
      RemoteCluster cluster =
          new RemoteCluster(CLUSTER, Stream.concat(voters(others).stream(), Stream.of(entry)).toList());

      assertThat(EntryRules.addedByOperator(config, cluster, false) != null).isEqualTo(!entry.isStarted());
      assertThat(EntryRules.addedByOperator(config, cluster, true) != null)
          .isEqualTo(entry.equals(added) && others == 1);
    }
  }

  /// Members 1 to 3 are the cluster, and member 2 leads. Address 4 is no member's.
  @Test
  void anotherClusterAtAnotherAddressBlocksAJoinOnlyIfItsVotersMayExpectThisMember() {
    MemberStatus.Builder leader = running(2, voters(3)).setRecord(LeaderRecord.newBuilder().setTerm(5));
    for (boolean isReplica : List.of(false, true)) {
      for (List<ClusterMember> members : List.of(List.of(voter(4)), voters(4), List.<ClusterMember>of())) {
        MemberStatus.Builder other = running(4, members).setClusterId(OTHER_CLUSTER).setIsReadReplica(isReplica);
        Answers answers = new Answers(List.of(answer(4, other), answer(2, leader)), null);

        Decision decision = new EntryRules(config(1, 4), ID, 0, MayFound.NONE, answers, LONG_NANOS).decide();

        assertThat(decision.equals(new Decision.AskLeader(urls(2))))
            .as("%s, replica: %s", members, isReplica)
            .isEqualTo(isReplica || members.size() == 1);
      }
    }
  }

  @Test
  void aMemberDoesNotJoinARemovedMemberThatHasForcedItsOwnCluster() {
    LeaderRecord record = LeaderRecord.getDefaultInstance();
    Answers.Answer forced = answer(4, running(4, List.of(voter(4))).setRecord(record));
    Answers answers = new Answers(List.of(forced, answer(2, running(2, voters(3)).setRecord(record))), null);

    assertThat(new EntryRules(config(1, 4), ID, 0, MayFound.NONE, answers, LONG_NANOS).decide())
        .isEqualTo(new Decision.AskLeader(urls(2)));
  }

  /// The listed members 2 and 3 are a restored cluster. The old leader 8 has called this member.
  @Test
  void aMemberDoesNotJoinAnUnlistedClusterBesideTheListedOne() {
    LeaderRecord record = LeaderRecord.getDefaultInstance();
    List<ClusterMember> old = List.of(voter(1), voter(8), voter(9));
    Answers.Answer oldLeader = answer(8, running(8, old).setClusterId(OTHER_CLUSTER).setRecord(record));
    Answers.Answer listed = answer(2, running(2, List.of(voter(2), voter(3))).setRecord(record));
    Answers answers = new Answers(List.of(listed, oldLeader), null);

    assertThat(new EntryRules(config(1, 3), ID, 0, MayFound.NONE, answers, LONG_NANOS).decide())
        .isInstanceOf(Decision.Wait.class);
  }

  @Test
  void aMemberThatIsListedAtAnotherAddressFoundsNothing() {
    MemberConfig moved = config(1, 1).withAdvertised(urls(7), List.of());

    assertThat(founds(new EntryRules(moved, ID, 0, MayFound.EMPTY, new Answers(List.of(), null), LONG_NANOS)))
        .isFalse();
  }

  private static boolean founds(EntryRules rules) {
    return rules.decide() instanceof Decision.Enter(Origin.Founder _);
  }

  /// Builds each answer once, because there are thousands of combinations.
  private static Function<List<Other>, Answers> answers(MemberConfig config, long self, int size) {
    List<ClusterMember> members = voters(size).stream().filter(each -> each.id() != self).toList();
    List<List<Answers.Answer>> table =
        members.stream()
            .map(member -> Stream.of(Other.values()).map(as -> answerOf(member.id(), as, config, members)).toList())
            .toList();
    return others ->
        new Answers(
            IntStream.range(0, size - 1).mapToObj(i -> table.get(i).get(others.get(i).ordinal())).toList(), null);
  }

  private static Answers.Answer answerOf(long n, Other other, MemberConfig config, List<ClusterMember> members) {
    ListedMember added = Statuses.listed(ClusterMember.learner(ID, config.advertised().peer()));
    MemberStatus.Builder status = running(n, members);
    MemberStatus.Builder empty = MemberStatus.newBuilder().setPhase(MemberStatus.Phase.CANDIDATE).setMemberId(n);
    LeaderRecord.Builder record = LeaderRecord.newBuilder().setTerm(5);
    return switch (other) {
      case SILENT -> failure(n, GrpcCode.UNAVAILABLE);
      case ETCD -> failure(n, GrpcCode.UNIMPLEMENTED);
      case EMPTY -> answer(n, empty.setFoundingHash(EntryRules.foundingHash(config, MayFound.EMPTY)));
      case EMPTY_WITH_OTHER_LIST -> answer(n, empty.setFoundingHash(1));
      case RESTORING, ONLY_RESTORING -> {
        empty.setFoundingHash(EntryRules.foundingHash(config, MayFound.RESTORED));
        yield answer(n, empty.setOnlyRestores(other == Other.ONLY_RESTORING));
      }
      case FOLLOWER -> answer(n, status);
      case OF_OTHER_CLUSTER -> answer(n, status.setClusterId(OTHER_CLUSTER));
      case LEADER -> answer(n, status.setRecord(record));
      case LEADER_WITH_ID -> answer(n, status.addMembers(added).setRecord(record));
      case LEADER_WITH_USED_ID -> answer(n, status.addMembers(added).setRecord(record.setMatchIndex(3)));
    };
  }
}
