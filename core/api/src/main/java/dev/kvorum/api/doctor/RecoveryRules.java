package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.RecoveryFacts.WaitingPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Settings that would break a later recovery, and members that are held in a state of their start.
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
    Map<String, WaitingPeer> byName = new TreeMap<>();
    cluster.answering().stream()
        .flatMap(member -> member.facts().recovery().waitingPeers().stream())
        .forEach(peer -> byName.putIfAbsent(peer.name(), peer));
    cluster.answering().forEach(member -> byName.remove(member.name()));
    byName.values().forEach(peer -> findings.add(waiting(cluster, peer)));
  }

  private static Finding waiting(ClusterFacts cluster, WaitingPeer peer) {
    return new Finding(
        Problem.MEMBER_WAITING, false, 0,
        "Member " + peer.name() + " runs, but does not serve. Its state is " + peer.state() + ".",
        peer.reason().isEmpty() ? "If this lasts, read the member's log." : "It reports: " + peer.reason() + ".",
        cluster.etcdctl("member list --consistency=s -w table"));
  }
}
