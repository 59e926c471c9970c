package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.CLUSTER;
import static dev.kvorum.healing.join.TestMembers.answer;
import static dev.kvorum.healing.join.TestMembers.config;
import static dev.kvorum.healing.join.TestMembers.failure;
import static dev.kvorum.healing.join.TestMembers.learner;
import static dev.kvorum.healing.join.TestMembers.running;
import static dev.kvorum.healing.join.TestMembers.urls;
import static dev.kvorum.healing.join.TestMembers.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.LearnerKind;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the rules for joining, founding and starting decide for read replicas, and beside them.
class ReadReplicaRulesTest {
  private static final long CALLER = 99;
  private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

  private enum Peer {
    SAME_LIMIT, HIGHER_LIMIT, OLDER_RELEASE, SILENT
  }

  /// A silent replica that has answered before is `DEAD`.
  private enum Replica {
    HEALTHY, DAMAGED, DEAD, NEVER_HEARD
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aReplicaJoinsOnlyIfAllReportOneLimitWithRoomForAVoter(int voters) {
    for (List<Peer> peers : Combinations.of(List.of(Peer.values()), voters - 1)) {
      for (List<Replica> replicas : upToTwoReplicas()) {
        for (int limit = 1; limit <= 4; limit++) {
          for (int own = limit - 1; own <= limit + 1; own++) {
            boolean mayJoin =
                own == limit
                    && limit >= replicas.size() + 2
                    && peers.stream().allMatch(Peer.SAME_LIMIT::equals)
                    && List.of(Replica.HEALTHY, Replica.DAMAGED).containsAll(replicas);

            assertThat(isAdded(limit, peers, replicas, withLimit(config(CALLER, voters), own).asReadReplica()))
                .as("%s, %s, limit %d, own %d", peers, replicas, limit, own)
                .isEqualTo(mayJoin);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void replicasNeitherBlockAVoterNorCountTowardsItsMajority(int voters) {
    for (List<Peer> peers : Combinations.of(List.of(Peer.values()), voters - 1)) {
      boolean hasMajority = voters - Collections.frequency(peers, Peer.SILENT) > voters / 2;
      for (List<Replica> replicas : upToTwoReplicas()) {
        for (int own = 1; own <= 3; own++) {
          assertThat(isAdded(3, peers, replicas, withLimit(config(CALLER, voters), own)))
              .as("%s, %s, own %d", peers, replicas, own)
              .isEqualTo(hasMajority && own > replicas.size());
        }
      }
    }
  }

  /// Only a limit above 1, as for replicas, lets an operator add two learners.
  @ParameterizedTest
  @ValueSource(longs = {2, 77})
  void anUnstartedLearnerBlocksAJoinOnlyIfItsProcessHasItsId(long answeringId) {
    List<ClusterMember> members = List.of(voters(1).getFirst(), learner(2).withAttributes("", List.of()));
    MembershipView membership = new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
    Map<Long, MemberStatus> statuses = Map.of(2L, running(answeringId, List.of()).build());
    ClusterHealth health =
        new ClusterHealth(CLUSTER, 1, true, membership, statuses, Set.of(), Map.of(2L, LearnerKind.JOINING));
    JoinRequest request = JoinService.request(withLimit(config(CALLER, 1), 3), JoinRequest.Kind.ADD, CALLER, 100);

    assertThat(new JoinRules(withLimit(config(1, 1), 3), health, 100, request, null).decide())
        .isInstanceOf(answeringId == 2 ? JoinRules.Decision.Refuse.class : JoinRules.Decision.AddLearner.class);
  }

  private static List<List<Replica>> upToTwoReplicas() {
    List<List<Replica>> all = new ArrayList<>();
    for (int count = 0; count <= 2; count++) {
      Combinations.of(List.of(Replica.values()), count).forEach(all::add);
    }
    return all;
  }

  private static MemberConfig withLimit(MemberConfig config, int limit) {
    return config.withCluster(cluster -> cluster.withLearnersMax(limit));
  }

  private static boolean isAdded(int limit, List<Peer> peers, List<Replica> replicas, MemberConfig caller) {
    List<ClusterMember> members = new ArrayList<>(voters(peers.size() + 1));
    Map<Long, MemberStatus> statuses = new HashMap<>();
    Map<Long, LearnerKind> kinds = new HashMap<>();
    for (long id = 2; id <= members.size(); id++) {
      MemberStatus.Builder status = running(id, List.of());
      switch (peers.get((int) id - 2)) {
        case SAME_LIMIT -> statuses.put(id, status.setLearnersMax(limit).build());
        case HIGHER_LIMIT -> statuses.put(id, status.setLearnersMax(limit + 1).build());
        case OLDER_RELEASE -> statuses.put(id, status.build());
        case SILENT -> {}
      }
    }
    for (Replica replica : replicas) {
      long id = members.size() + 1L;
      members.add(learner(id));
      if (replica == Replica.HEALTHY || replica == Replica.DAMAGED) {
        statuses.put(id, replica(id).setLearnersMax(limit).setIsDamaged(replica == Replica.DAMAGED).build());
      }
      if (replica != Replica.NEVER_HEARD) {
        kinds.put(id, LearnerKind.READ_REPLICA);
      }
    }
    MembershipView membership = new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
    ClusterHealth health = new ClusterHealth(CLUSTER, 1, true, membership, statuses, Set.of(), kinds);
    JoinRequest request = JoinService.request(caller, JoinRequest.Kind.ADD, CALLER, 100);
    return new JoinRules(withLimit(config(1, 1), limit), health, 100, request, null).decide()
        instanceof JoinRules.Decision.AddLearner;
  }

  private static MemberStatus.Builder replica(long id) {
    return running(id, List.of()).setJoinsAutomatically(false).setIsReadReplica(true);
  }

  /// An older leader replaces a voter beside a learner only if that learner does not join automatically.
  @Test
  void anOlderKvorumTakesAReplicaForAPermanentLearner() {
    assertThat(Statuses.of(config(4, 3).asReadReplica(), MemberStatus.Phase.RUNNING).getJoinsAutomatically()).isFalse();
  }

  private enum Other {
    SILENT, ETCD, EMPTY, FOLLOWER, OLDER_FOLLOWER, LEADER, OLDER_LEADER, LEADER_WITHOUT_AUTO
  }

  /// The replica has the first name of its list, and is offered every kind of founding.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aReplicaFoundsNothingAndAsksOnlyALeaderThatChecksTheLimits(int voters) {
    MemberConfig config = config(1, voters + 1).asReadReplica();
    List<ClusterMember> members = voters(voters + 1).subList(1, voters + 1);
    for (List<Other> others : Combinations.of(List.of(Other.values()), voters)) {
      if (others.stream().filter(other -> other.compareTo(Other.LEADER) >= 0).count() > 1) {
        continue;
      }
      for (EntryRules.MayFound mayFound : EntryRules.MayFound.values()) {
        List<Answers.Answer> answers = new ArrayList<>();
        for (Other other : others) {
          answers.add(answerOf(other, answers.size() + 2L, members, EntryRules.foundingHash(config, mayFound)));
        }
        EntryRules.Decision decision =
            new EntryRules(config, CALLER, 0, mayFound, new Answers(answers, null), LONG_NANOS).decide();

        assertThat(decision).isNotInstanceOfAny(EntryRules.Decision.Enter.class, EntryRules.Decision.Restore.class);
        assertThat(decision instanceof EntryRules.Decision.AskLeader)
            .as("%s", others)
            .isEqualTo(
                others.contains(Other.LEADER)
                    && Collections.disjoint(others, List.of(Other.ETCD, Other.OLDER_FOLLOWER)));
      }
    }
  }

  private static Answers.Answer answerOf(Other other, long id, List<ClusterMember> members, long foundingHash) {
    MemberStatus.Builder status = running(id, members).setLearnersMax(2);
    LeaderRecord record = LeaderRecord.getDefaultInstance();
    return switch (other) {
      case SILENT -> failure(id, GrpcCode.UNAVAILABLE);
      case ETCD -> failure(id, GrpcCode.UNIMPLEMENTED);
      case EMPTY -> answer(id, status.clear().setMemberId(id).setFoundingHash(foundingHash));
      case FOLLOWER -> answer(id, status);
      case OLDER_FOLLOWER -> answer(id, status.clearLearnersMax());
      case LEADER -> answer(id, status.setRecord(record));
      case OLDER_LEADER -> answer(id, status.setRecord(record).clearLearnersMax());
      case LEADER_WITHOUT_AUTO -> answer(id, status.setRecord(record).setJoinsAutomatically(false));
    };
  }

  @Test
  void aReplicaTakesFromAnOperatorOnlyALearnerWithinItsLimit() {
    MemberConfig config = config(3, 1).asReadReplica();
    ClusterMember own = ClusterMember.learner(3, urls(3));
    Answers etcd = new Answers(List.of(failure(1, GrpcCode.UNIMPLEMENTED)), null);
    Answers higher = new Answers(List.of(answer(1, running(1, List.of()).setLearnersMax(2))), null);
    Origin.Addition alone = new Origin.Addition(3, clusterWith(own));
    Origin.Addition second = new Origin.Addition(3, clusterWith(learner(2), own));

    assertThat(EntryRules.addedByOperator(config, clusterWith(own), false)).isEqualTo(alone);
    assertThat(EntryRules.addedByOperator(config, clusterWith(ClusterMember.voter(3, urls(3))), false)).isNull();
    assertThat(EntryRules.limitObstacle(config, alone, etcd)).isNull();
    assertThat(EntryRules.limitObstacle(config, alone, higher)).asString().contains("set --max-learners=2");
    assertThat(EntryRules.limitObstacle(config, second, etcd)).asString().contains("set --max-learners=2");
  }

  private static RemoteCluster clusterWith(ClusterMember... added) {
    return new RemoteCluster(CLUSTER, Stream.concat(voters(1).stream(), Stream.of(added)).toList());
  }

  /// The voters start on copies or originals without a leader. The replica has the newest log, or no data.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aReplicaDoesNotChangeWhichCopiesStart(int voters) {
    MemberStatus.Builder empty = Statuses.of(config(8, voters).asReadReplica(), MemberStatus.Phase.CANDIDATE);
    List<MemberStatus.Builder> replicas = List.of(replica(8).setLog(log(20)), replica(8).setIsCopy(true), empty);
    List<ClusterMember> withReplica = Stream.concat(voters(voters).stream(), Stream.of(learner(8))).toList();
    for (List<Boolean> copies : Combinations.of(List.of(false, true), voters - 1)) {
      for (List<Integer> ends : Combinations.of(List.of(9, 11), voters - 1)) {
        List<Answers.Answer> others = new ArrayList<>();
        for (int i = 0; i < voters - 1; i++) {
          MemberStatus.Builder status = MemberStatus.newBuilder().setPhase(MemberStatus.Phase.CHECKING);
          status.setClusterId(CLUSTER).setMemberId(i + 2L).setIsCopy(copies.get(i)).setLog(log(ends.get(i)));
          others.add(answer(i + 2L, status));
        }
        StartRules.Decision alone = startCopy(config(1, voters), voters(voters), others);
        for (MemberStatus.Builder replica : replicas) {
          List<Answers.Answer> all = Stream.concat(others.stream(), Stream.of(answer(8, replica))).toList();
          StartRules.Decision beside = startCopy(config(1, voters), withReplica, all);

          assertThat(beside instanceof StartRules.Decision.Start ? beside : null)
              .as("%s %s", copies, ends)
              .isEqualTo(alone instanceof StartRules.Decision.Start ? alone : null);
        }
        assertThat(startCopy(config(1, voters).asReadReplica(), voters(voters), others))
            .isInstanceOf(StartRules.Decision.Wait.class);
      }
    }
  }

  private static StartRules.Decision startCopy(
      MemberConfig config, List<ClusterMember> members, List<Answers.Answer> others) {
    OwnLog own = new OwnLog(CLUSTER, 1, log(10), false, members, List.of(), false, List.of());
    return new StartRules(config, own, true, new Answers(others, null), LONG_NANOS, 0).decide();
  }

  private static LogOutline log(long lastIndex) {
    TermRun.Builder run = TermRun.newBuilder().setTerm(5).setFirstIndex(1);
    return LogOutline.newBuilder().addRuns(run).setLastIndex(lastIndex).setTerm(5).build();
  }
}
