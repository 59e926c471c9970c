package dev.kvorum.ctl;

import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.Problem;
import dev.kvorum.api.doctor.Step;
import dev.kvorum.ctl.EndpointView.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Decides whether endpoints belong to one cluster.
///
/// Equal cluster IDs prove nothing, because `--force-new-cluster` keeps the ID. Different leaders or member lists prove
/// nothing either, because a member can be behind. So the evidence is two linearizable reads that one log cannot
/// explain.
final class SplitBrainRules {
  private static final String AFTER_COMMAND =
      " If `etcdctl cluster` has replaced one of the clusters, repair the peer network instead: its members then set"
          + " their data aside and join the successor.";

  private SplitBrainRules() {}

  /// @param clusterId of the cluster that the other findings are about
  static List<Finding> check(List<EndpointView> views, long clusterId) {
    List<Finding> findings = new ArrayList<>();
    views.stream()
        .flatMap(one -> views.stream().filter(other -> isSplit(one, other)).map(other -> splitBrain(one, other)))
        .findFirst()
        .ifPresent(findings::add);
    for (EndpointView view : views) {
      if (view.isGiven() && view.clusterId() != clusterId) {
        findings.add(otherCluster(view, clusterId));
      }
      views.stream()
          .filter(other -> hasRemoved(other, view))
          .findFirst()
          .ifPresent(other -> findings.add(removed(view, other)));
    }
    return findings;
  }

  private static boolean isSplit(EndpointView one, EndpointView other) {
    Read first = one.read();
    Read second = other.read();
    if (first == null || second == null) {
      return false;
    }
    if (one.clusterId() != other.clusterId()) {
      return !other.isGiven(); // another cluster has taken the place of a member
    }
    boolean lacksAppliedEntries = second.commitIndex() < one.appliedIndex();
    return lacksAppliedEntries || (first.isStable() && second.isStable() && !first.members().equals(second.members()));
  }

  private static boolean hasRemoved(EndpointView cluster, EndpointView member) {
    Read read = cluster.read();
    return read != null
        && member.read() == null
        && member.clusterId() == cluster.clusterId()
        && !read.lists(member.memberId());
  }

  private static Finding splitBrain(EndpointView one, EndpointView other) {
    return new Finding(
        Problem.SPLIT_BRAIN, true, 0,
        "Split brain: " + describe(one) + " and " + describe(other) + " are separate clusters, and both take writes.",
        "Stop the clients. Save a snapshot of each cluster, and decide which one to keep. Stop the members of the"
            + " other, and add them to the remaining cluster with empty data directories." + AFTER_COMMAND,
        memberList(one), memberList(other));
  }

  private static String describe(EndpointView view) {
    Stream<String> names =
        Objects.requireNonNull(view.read()).members().stream()
            .map(member -> member.name().isEmpty() ? Long.toHexString(member.id()) : member.name());
    return view.endpoint() + " (" + String.join(", ", names.sorted().toList()) + ")";
  }

  private static Finding otherCluster(EndpointView view, long clusterId) {
    return new Finding(
        Problem.DIFFERENT_CLUSTERS, true, 0,
        "The endpoint %s belongs to cluster %x, not to cluster %x."
            .formatted(view.endpoint(), view.clusterId(), clusterId),
        "Clients with these endpoints write to both clusters. Correct the endpoints. If these members should be one"
            + " cluster, it has a split brain: stop the clients." + AFTER_COMMAND,
        memberList(view));
  }

  private static Finding removed(EndpointView member, EndpointView cluster) {
    return new Finding(
        Problem.DIFFERENT_CLUSTERS, true, member.memberId(),
        "The member at " + member.endpoint() + " still runs, but the cluster at " + describe(cluster)
            + " does not list it.",
        "It was removed, or that cluster was recovered without it. Stop it. Start no other member of its old list,"
            + " because together they could form a second cluster.",
        memberList(member), memberList(cluster));
  }

  private static Step memberList(EndpointView view) {
    return new Step(Step.AS_LISTED, view.endpoint(), "member list --consistency=s -w table");
  }
}
