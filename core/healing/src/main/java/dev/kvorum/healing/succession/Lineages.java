package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.healing.join.Roles;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Orders [Lineage]s. Pure functions. The default instance stands for no lineage.
final class Lineages {
  private static final Comparator<Lineage> WITHIN_CLUSTER =
      Comparator.comparingLong(Lineage::getVersion)
          .thenComparingLong(Lineage::getPlanId)
          .thenComparing(Lineage::getIsReported);

  private Lineages() {}

  /// Two successors of one cluster have no order.
  static boolean isLater(Lineage one, Lineage other) {
    return one.getClusterId() == other.getClusterId()
        ? WITHIN_CLUSTER.compare(one, other) > 0
        : one.getAncestorIdsList().contains(other.getClusterId());
  }

  /// The member's lineage, or that of a cluster which has seen no command.
  static Lineage of(MemberState member) {
    return member.getLineage().getPlanId() != 0
        ? member.getLineage()
        : Lineage.newBuilder().setClusterId(member.getClusterId()).build();
  }

  /// Whether `member` takes `heard` for its lineage. A clone has another address, and a stranger another token.
  static boolean concerns(Lineage heard, MemberState member) {
    Lineage own = of(member);
    boolean isListed =
        heard.getTokenHash() == member.getTokenHash() && Roles.machineAt(heard, member.getPeerUrlsList()) != null;
    return heard.getPlanId() != 0
        && (own.getClusterId() == 0 || isLater(heard, own))
        && (isListed || heard.getClusterId() == own.getClusterId());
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
