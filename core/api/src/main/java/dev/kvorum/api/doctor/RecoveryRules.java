package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.RecoveryFacts.WaitingPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Settings that would break a later recovery, a recovery that the members have missed, and members that are held in a
/// state of their start.
final class RecoveryRules {
  private RecoveryRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    List<RecoverySettings> settings =
        cluster.answering().stream().flatMap(each -> Stream.ofNullable(each.facts().recovery().settings())).toList();
    if (settings.stream().anyMatch(RecoverySettings::allowsCommands)) {
      for (RecoverySettings.Difference difference : RecoverySettings.differences(settings)) {
        if (difference.problem() == Problem.RECOVERY_AT_RISK) { // the BackupRules have better evidence for the others
          findings.add(
              new Finding(
                  difference.problem(), false, 0, difference.message(), difference.advice(), cluster.statusOfAll()));
        }
      }
    }
    cluster.answering().stream()
        .map(member -> member.facts().recovery().replacingHistory())
        .filter(history -> !history.isEmpty())
        .findFirst()
        .ifPresent(history -> findings.add(replaced(cluster, history)));
    Map<String, WaitingPeer> byName = new TreeMap<>();
    cluster.answering().stream()
        .flatMap(member -> member.facts().recovery().waitingPeers().stream())
        .forEach(peer -> byName.putIfAbsent(peer.name(), peer));
    cluster.answering().forEach(member -> byName.remove(member.name()));
    byName.values().forEach(peer -> findings.add(waiting(cluster, peer)));
  }

  private static Finding replaced(ClusterFacts cluster, String history) {
    return new Finding(
        Problem.CLUSTER_REPLACED, true, 0,
        "These members have missed a restore or a recovery: the backup has the later timeline " + history + ". Their"
            + " writes are set aside when a member of that cluster returns.",
        "Stop the clients, and start the missing members. If these are lost, continue their data. The command prints"
            + " that plan, and changes nothing. If that timeline is not wanted, delete its directory in the store.",
        cluster.atAll("cluster restore --history " + Step.quote(history)));
  }

  private static Finding waiting(ClusterFacts cluster, WaitingPeer peer) {
    return new Finding(
        Problem.MEMBER_WAITING, false, 0,
        "Member " + peer.name() + " runs, but does not serve. Its state is " + peer.state() + ".",
        peer.reason().isEmpty() ? "If this lasts, read the member's log." : "It reports: " + peer.reason() + ".",
        cluster.etcdctl("member list --consistency=s -w table"));
  }
}
