package dev.kvorum.api.doctor;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Cut links, and the timeouts of the voters.
///
/// etcd's guide to tuning asks for a heartbeat interval of 0.5 to 1.5 round trips, and for an election timeout of at
/// least ten.
final class NetworkRules {
  private static final int ROUND_TRIPS_PER_ELECTION = 10;
  private static final int HEARTBEATS_PER_ROUND_TRIP_MAX = 2;
  private static final long MILLI_NANOS = 1_000_000;
  private static final long ELECTION_MILLIS_MAX = 50_000;

  /// A busy machine can take this long without any distance.
  private static final long DISTANCE_NANOS_MIN = 20 * MILLI_NANOS;

  private NetworkRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    cluster.cutLinks().forEach(link -> findings.add(cut(cluster, link)));
    List<ExaminedMember> voters = cluster.voters().stream().filter(voter -> voter.network().isKnown()).toList();
    MemberLink.among(cluster.members()).stream()
        .filter(link -> link.isBetweenVoters() && link.isSettled() && link.roundTripNanos() >= DISTANCE_NANOS_MIN)
        .max(Comparator.comparingLong(MemberLink::roundTripNanos))
        .flatMap(longest -> shortTimeouts(cluster, voters, longest))
        .ifPresent(findings::add);
    if (voters.stream().map(voter -> timeouts(voter.network())).distinct().count() > 1) {
      findings.add(differentTimeouts(cluster, voters));
    }
  }

  /// Whether a finding about a cut link says that the member has lost the leader.
  static boolean isStranded(ClusterFacts cluster, ExaminedMember member) {
    return cluster.cutLinks().stream().anyMatch(link -> strands(cluster, link, member));
  }

  private static boolean strands(ClusterFacts cluster, MemberLink link, ExaminedMember member) {
    long leader = cluster.leaderId();
    return member.id() != leader && link.touches(member.id()) && link.touches(leader) && !follows(member, leader);
  }

  private static boolean follows(ExaminedMember member, long leader) {
    return member.answer() != null && member.facts().raft().leaderId() == leader;
  }

  private static Finding cut(ClusterFacts cluster, MemberLink link) {
    String message = "The link between " + link.label() + " is cut, although both run.";
    String advice =
        "Check the routes, firewalls, peer certificates and --listen-peer-urls of the two, in both directions. ";
    for (ExaminedMember end : link.ends()) {
      if (strands(cluster, link, end)) {
        return new Finding(
            Problem.LINK_CUT, !end.isLearner(), end.id(),
            message + " Member " + end.label() + " is stranded without the leader, so its writes and linearizable"
                + " reads fail.",
            advice + "Until then, use move-leader to choose a voter that reaches all members, if there is one.",
            cluster.statusOfAll());
      }
    }
    boolean isMasked =
        cluster.leaderId() != 0
            && link.ends().stream()
                .allMatch(end -> end.answer() == null ? !isStranded(cluster, end) : follows(end, cluster.leaderId()));
    return new Finding(
        Problem.LINK_CUT, false, 0, message + (isMasked ? " The cut is masked: both members have the leader." : ""),
        advice + "The command shows their peer URLs.", cluster.etcdctl("member list --consistency=s -w table"));
  }

  private static Optional<Finding> shortTimeouts(
      ClusterFacts cluster, List<ExaminedMember> voters, MemberLink longest) {
    long nanos = longest.roundTripNanos();
    List<ExaminedMember> hasty = voters.stream().filter(voter -> areShort(voter.network(), nanos)).toList();
    if (hasty.isEmpty()) {
      return Optional.empty();
    }
    // Rounded up with a margin, so that the finding does not return when the round trip varies.
    long heartbeatMillis = Math.min((nanos * 5 / 4 / MILLI_NANOS / 50 + 1) * 50, ELECTION_MILLIS_MAX / 10);
    return Optional.of(
        new Finding(
            Problem.TIMEOUTS_SHORT, false, 0,
            "A round trip between " + longest.label() + " takes " + nanos / MILLI_NANOS + " ms. The heartbeat interval"
                + " should be about that long, and the election timeout at least ten times as long. They are "
                + timeouts(hasty) + ".",
            "Restart the members one by one with --heartbeat-interval=" + heartbeatMillis + " --election-timeout="
                + ROUND_TRIPS_PER_ELECTION * heartbeatMillis + ". Repeat the command to see whether the term rises.",
            cluster.statusOfAll()));
  }

  private static boolean areShort(NetworkFacts network, long roundTripNanos) {
    return network.electionNanos() < ROUND_TRIPS_PER_ELECTION * roundTripNanos
        || network.heartbeatNanos() * HEARTBEATS_PER_ROUND_TRIP_MAX < roundTripNanos;
  }

  private static Finding differentTimeouts(ClusterFacts cluster, List<ExaminedMember> voters) {
    return new Finding(
        Problem.TIMEOUTS_DIFFER, false, 0,
        "The voters have different heartbeat intervals or election timeouts: " + timeouts(voters) + ".",
        "Give all members the same --heartbeat-interval and --election-timeout. To prefer one member as the leader,"
            + " use --leader-priority. Repeat the command to see whether the term rises.",
        cluster.statusOfAll());
  }

  /// Such as "100 ms and 1000 ms on m1, m2; 200 ms and 2000 ms on m3".
  private static String timeouts(List<ExaminedMember> members) {
    return members.stream()
        .collect(Collectors.groupingBy(each -> timeouts(each.network()), LinkedHashMap::new, Collectors.toList()))
        .entrySet().stream()
        .map(group -> group.getKey() + " on " + ExaminedMember.labels(group.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static String timeouts(NetworkFacts network) {
    return network.heartbeatNanos() / MILLI_NANOS + " ms and " + network.electionNanos() / MILLI_NANOS + " ms";
  }
}
