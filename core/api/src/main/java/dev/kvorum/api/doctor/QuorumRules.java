package dev.kvorum.api.doctor;

import java.util.Comparator;
import java.util.List;

/// The leader, the members that are down, and the number of voters.
final class QuorumRules {
  private static final int LEADER_CHANGES_MAX = 3;

  private QuorumRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    if (cluster.leaderId() == 0) {
      findings.add(cluster.failuresTolerated() < 0 ? noQuorum(cluster) : noLeader(cluster));
    }
    for (ExaminedMember member : cluster.members()) {
      if (!member.isReachable()) {
        findings.add(down(cluster, member));
      } else if (member.answer() != null && member.facts().raft().leaderId() == 0 && cluster.leaderId() != 0
          && !NetworkRules.isStranded(cluster, member)) {
        findings.add(disconnected(cluster, member));
      }
    }
    if (cluster.voters().size() % 2 == 0 && cluster.failuresTolerated() >= 0) {
      findings.add(evenVoters(cluster));
    }
    // A cluster without --cluster-commands may have an outdated --initial-cluster, as is usual with etcd.
    if (cluster.members().size() == 1 && cluster.allowsCommands()) {
      cluster.answering().stream()
          .filter(member -> member.facts().initialMembers() > 1)
          .forEach(member -> findings.add(alone(cluster, member)));
    }
    long changesMax = Math.max(LEADER_CHANGES_MAX, cluster.voters().size()); // a rolling restart needs one per voter
    cluster.answering().stream()
        .filter(member -> member.facts().events().leaderChanges() > changesMax)
        .max(Comparator.comparingLong(member -> member.facts().events().leaderChanges()))
        .ifPresent(member -> findings.add(frequentElections(cluster, member)));
  }

  private static Finding alone(ClusterFacts cluster, ExaminedMember member) {
    return new Finding(
        Problem.MEMBER_ALONE, false, member.id(),
        "Member " + member.label() + " is the only member, but its --initial-cluster names "
            + member.facts().initialMembers() + ". Its failure stops the cluster.",
        "After a recovery, start the lost members. They join by themselves, which the command shows. If one member is"
            + " intended, take the others out of --initial-cluster.",
        cluster.etcdctl("member list -w table"));
  }

  private static Finding frequentElections(ClusterFacts cluster, ExaminedMember witness) {
    return new Finding(
        Problem.FREQUENT_ELECTIONS, false, 0,
        "Member " + witness.label() + " has seen " + witness.facts().events().leaderChanges() + " leader changes in "
            + Figures.time(MemberFacts.Events.LEADER_CHANGE_SECONDS) + ". Requests can fail at each change that is no"
            + " planned transfer.",
        "Unless restarts or move-leader explain the changes, check the disks, the peer network, the processor time and"
            + " the memory of the members. On a slow network, raise --heartbeat-interval and --election-timeout. Repeat"
            + " the command to see whether the term still rises.",
        cluster.statusOfAll());
  }

  private static Finding noQuorum(ClusterFacts cluster) {
    boolean canRecover = cluster.canRecover();
    return new Finding(
        Problem.NO_QUORUM, true, 0,
        "Only " + cluster.reachableVoters() + " of " + cluster.voters().size() + " voters can be reached, and a leader"
            + " needs " + cluster.quorum() + ". Writes and linearizable reads fail.",
        "Start the stopped members on their data, or repair the network. " + recovery(cluster)
            + (canRecover
                ? " The command prints its plan and what may be lost, and changes nothing."
                : " The command shows whether the other members run and have a leader of their own."),
        canRecover ? cluster.atAll("cluster recover") : cluster.statusOfAll());
  }

  private static String recovery(ClusterFacts cluster) {
    String start = "If no majority of the voters can be started, keep all data directories, and ";
    if (cluster.canRecover()) {
      return start + "run `etcdctl cluster recover`.";
    }
    return cluster.members().stream().anyMatch(ExaminedMember::isHealthy)
        ? start + "stop all members. Copy the newest directory, and run `etcdutl recover --data-dir` on it, which"
            + " removes all other members."
        : start + "restore a backup, unless a stopped member has sound data.";
  }

  private static Finding noLeader(ClusterFacts cluster) {
    return new Finding(
        Problem.NO_LEADER, true, 0,
        "The cluster has no leader, although " + cluster.reachableVoters() + " of " + cluster.voters().size()
            + " voters answer. Writes and linearizable reads fail.",
        "An election takes a few seconds. If it takes longer, check the peer ports, peer certificates and disks.",
        cluster.statusOfAll());
  }

  private static Finding disconnected(ClusterFacts cluster, ExaminedMember member) {
    return new Finding(
        Problem.NO_LEADER, false, member.id(),
        "Member " + member.label() + " knows no leader, although the cluster has one.",
        "Check the network and the peer certificates between this member and the leader.",
        cluster.statusOfAll());
  }

  private static Finding down(ClusterFacts cluster, ExaminedMember member) {
    boolean isCritical = !member.isLearner() && cluster.failuresTolerated() <= 0;
    String effect = isCritical && cluster.failuresTolerated() == 0 ? " One more failure stops the cluster." : "";
    if (member.name().isEmpty()) {
      String message = "Member " + member.label() + " was added, but has never started." + effect;
      if (cluster.failuresTolerated() < 0) {
        return new Finding(
            Problem.MEMBER_DOWN, isCritical, member.id(), message,
            "A removal needs a quorum. Start the member at the peer URL that the command shows. " + recovery(cluster),
            cluster.etcdctl("member list --consistency=s -w table"));
      }
      return new Finding(
          Problem.MEMBER_DOWN, isCritical, member.id(), message,
          "Start the member. If it was added by mistake, the command removes it.",
          cluster.etcdctl("member remove " + member.hexId()));
    }
    return new Finding(
        Problem.MEMBER_DOWN, isCritical, member.id(),
        "Member " + member.label() + " does not answer." + effect,
        "If the command fails, read the member's log and start the member. If it succeeds, check the peer network.",
        member.etcdctl("endpoint status -w table"));
  }

  private static Finding evenVoters(ClusterFacts cluster) {
    int voters = cluster.voters().size();
    String message =
        "The cluster has " + voters + " voters. It survives "
            + Figures.count(voters - cluster.quorum(), "failure", "failures") + ", the same as with " + (voters - 1)
            + ".";
    List<ExaminedMember> learners =
        cluster.members().stream().filter(member -> member.isLearner() && !member.isReadReplica()).toList();
    for (ExaminedMember member : learners) {
      if (member.isHealthy()) {
        return new Finding(
            Problem.EVEN_VOTERS, false, 0, message,
            "Promote the learner " + member.label() + " when it has caught up. A learner that has joined through"
                + " --self-heal is promoted automatically.",
            cluster.etcdctl("member promote " + member.hexId()));
      }
    }
    if (!learners.isEmpty()) {
      return new Finding(
          Problem.EVEN_VOTERS, false, 0, message,
          "Start or replace the learner, and promote it. If it is a read replica, add another member instead.",
          cluster.etcdctl("member list -w table"));
    }
    return new Finding(
        Problem.EVEN_VOTERS, false, 0, message,
        "Set NAME and PEER_URL for one more member. Add it as a learner, start it, and promote it. With"
            + " --self-heal, only start it: it joins by itself.",
        cluster.etcdctl("member add \"${NAME:?}\" --learner --peer-urls=\"${PEER_URL:?}\""));
  }
}
