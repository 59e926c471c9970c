package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.healing.join.Roles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Orders and merges [Lineage]s. Pure functions. The default instance stands for no lineage.
final class Lineages {
  private static final Comparator<Lineage> WITHIN_CLUSTER =
      Comparator.comparingLong(Lineage::getVersion)
          .thenComparingLong(Lineage::getPlanId)
          .thenComparing(Lineage::getIsReported);
  private static final Comparator<Lineage> BY_FOUNDING =
      Comparator.comparingLong(Lineages::foundedAtMillis).thenComparingLong(Lineage::getClusterId);

  private Lineages() {}

  /// Of two successors of one cluster, the one that was planned later counts. Its plan has announced that the writes
  /// of the absent members are lost. Unrelated clusters have no order.
  static boolean isLater(Lineage one, Lineage other) {
    if (one.getClusterId() == other.getClusterId()) {
      return WITHIN_CLUSTER.compare(one, other) > 0;
    }
    boolean descends = one.getAncestorIdsList().contains(other.getClusterId());
    boolean precedes = other.getAncestorIdsList().contains(one.getClusterId());
    return descends != precedes ? descends : areRelated(one, other) && BY_FOUNDING.compare(one, other) > 0;
  }

  static long foundedAtMillis(Lineage lineage) {
    return lineage.getFoundedAtMillis() != 0 ? lineage.getFoundedAtMillis() : lineage.getPlannedAtMillis();
  }

  static boolean areRelated(Lineage one, Lineage other) {
    return !Collections.disjoint(clusterIds(one), clusterIds(other));
  }

  /// The later of two related lineages. The clusters of the other one become its ancestors, so their members stop.
  static Lineage merge(Lineage own, Lineage heard) {
    Lineage later = isLater(heard, own) ? heard : own;
    Lineage earlier = isLater(heard, own) ? own : heard;
    List<Long> ancestors = new ArrayList<>(later.getAncestorIdsList());
    List<Long> unknown = new ArrayList<>();
    for (long id : clusterIds(earlier)) {
      if (ancestors.contains(id)) {
        ancestors.addAll(ancestors.indexOf(id), unknown);
        unknown.clear();
      } else if (id != later.getClusterId()) {
        unknown.add(id); // those after the last common one are so old that a plan has dropped them
      }
    }
    return later.toBuilder()
        .clearAncestorIds()
        .addAllAncestorIds(ancestors)
        .setRevision(Math.max(own.getRevision(), heard.getRevision()))
        .build();
  }

  /// What `member` follows after it has heard of a lineage.
  ///
  /// @param own what it has followed so far
  static Lineage afterHearing(Lineage own, Lineage heard, MemberState member) {
    if (heard.getPlanId() == 0) {
      return own;
    }
    boolean hasAddress = Roles.machineAt(heard, member.getPeerUrlsList()) != null;
    boolean isListed = hasAddress && heard.getTokenHash() == member.getTokenHash();
    if (own.getClusterId() == 0) {
      return isListed ? heard : own;
    }
    // Another token spares only a cluster that an operator has made by hand, and that has no lineage therefore.
    boolean isConcerned =
        heard.getClusterId() == own.getClusterId()
            || isListed
            || (hasAddress && own.getPlanId() != 0)
            || hasListedPeer(heard, member, member.getMembersList().stream().map(ListedMember::getPeerUrlsList))
            || hasListedPeer(heard, member, own.getMachinesList().stream().map(Machine::getPeerUrlsList));
    return isConcerned && areRelated(own, heard) ? merge(own, heard) : own;
  }

  /// Whether `member` is at its own address, and in one cluster with a machine of the lineage. Its token then does not
  /// matter. A clone has another address, or no such peer.
  ///
  /// @param cluster the peer URLs of the members, or of all machines. A member that has missed its removal can recover
  ///     alone, and then knows the others only as absent machines
  private static boolean hasListedPeer(Lineage lineage, MemberState member, Stream<List<String>> cluster) {
    List<List<String>> all = cluster.toList();
    List<List<String>> others =
        all.stream().filter(urls -> Collections.disjoint(urls, member.getPeerUrlsList())).toList();
    return others.size() < all.size() && others.stream().anyMatch(urls -> Roles.machineAt(lineage, urls) != null);
  }

  /// The member's lineage, or that of a cluster which has seen no command.
  static Lineage of(MemberState member) {
    return member.getLineage().getPlanId() != 0
        ? member.getLineage()
        : Lineage.newBuilder().setClusterId(member.getClusterId()).build();
  }

  /// The cluster and its ancestors, the latest first.
  static List<Long> clusterIds(Lineage lineage) {
    return Stream.concat(Stream.of(lineage.getClusterId()), lineage.getAncestorIdsList().stream()).toList();
  }

  /// 0 for the default instance.
  static long idOf(Plan plan) {
    return plan.getResult().getPlanId();
  }

  static String nameOf(ClusterCommand command) {
    return switch (command.getKind()) {
      case RESTORE -> "restore";
      case RECOVER -> "recovery";
      case SWITCHOVER, UNSPECIFIED, UNRECOGNIZED -> "switchover";
    };
  }

  static String founderName(Plan plan) {
    return Objects.requireNonNull(Roles.machineAt(plan.getResult(), plan.getFounderUrlsList())).getName();
  }

  static List<Machine> participants(Lineage lineage) {
    return lineage.getMachinesList().stream().filter(Machine::getTakesPart).toList();
  }
}
