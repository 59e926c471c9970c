package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.api.healingpb.StoredSuccession;
import dev.kvorum.healing.join.Roles;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a plan that founds a successor still holds. Pure functions.
final class PledgeRules {
  private PledgeRules() {}

  /// Why `member` does not pledge to the plan, or null.
  static @Nullable String refusal(Plan plan, MemberState member) {
    Machine machine = Roles.machineAt(plan.getResult(), member.getPeerUrlsList());
    long clusterId = Lineages.of(member).getClusterId();
    boolean isFounder = !Collections.disjoint(plan.getFounderUrlsList(), member.getPeerUrlsList());
    if (machine == null
        || machine.getMemberId() != member.getMemberId()
        || (clusterId != 0 && !plan.getResult().getAncestorIdsList().contains(clusterId))
        || (isFounder && plan.getFounderRunId() != member.getRunId())) {
      return member.getName() + " has changed since the plan was made; repeat the command";
    }
    boolean isNeedless = plan.getResult().getCommand().getKind() == Kind.RECOVER && member.getHasLeader();
    return isNeedless ? hasLeaderAgain(member) : null;
  }

  private static String hasLeaderAgain(MemberState member) {
    return member.getName() + " has a leader again, so the cluster needs no recovery";
  }

  /// Why the founder must not go on although all have pledged, or null. The logs can have grown since the plan,
  /// and a member that the plan does not list could not be fenced.
  ///
  /// @param returned the members that the plan takes for lost, and that answer now. They may have served since
  static @Nullable String objection(Plan plan, StateQueries.Replies pledged, List<MemberState> returned) {
    boolean hasNewMember =
        pledged.states().stream()
            .flatMap(state -> state.getMembersList().stream())
            .anyMatch(m -> m.getPeerUrlsCount() > 0 && Roles.machineAt(plan.getResult(), m.getPeerUrlsList()) == null);
    boolean hasOtherSuccessor =
        Stream.concat(pledged.states().stream(), returned.stream())
            .map(MemberState::getLineage)
            .filter(lineage -> Lineages.areRelated(lineage, plan.getResult()))
            .anyMatch(lineage -> !Lineages.clusterIds(plan.getResult()).contains(lineage.getClusterId()));
    if (hasNewMember) {
      return "the members have changed since the plan; repeat the command";
    } else if (hasOtherSuccessor) {
      return "another command has taken effect since the plan; repeat the command";
    } else if (plan.getResult().getCommand().getKind() != Kind.RECOVER) {
      return null;
    }
    MemberState source = plan.hasBackupEnd() ? plan.getBackupEnd() : pledged.at(plan.getFounderUrlsList());
    for (MemberState member : returned) {
      if (member.getHasLeader() && source != null && member.getClusterId() == source.getClusterId()) {
        return hasLeaderAgain(member);
      }
    }
    List<MemberState> sources =
        Stream.of(Stream.ofNullable(source), pledged.states().stream(), returned.stream()).flatMap(s -> s).toList();
    MemberState best = ClusterSurvey.bestData(sources, plan.getResult().getAncestorIdsList());
    return best != null && best.equals(source) ? null : "the logs have changed since the plan; repeat the command";
  }

  /// A lineage ends all pledges, the earlier ones too, whose plans do not descend from it.
  static StoredSuccession withLineage(StoredSuccession stored, Lineage next) {
    Predicate<Plan> descends = plan -> plan.getResult().getAncestorIdsList().contains(next.getClusterId());
    StoredSuccession.Builder changed =
        stored.toBuilder()
            .setLineage(next)
            .clearEarlierPledges()
            .addAllEarlierPledges(stored.getEarlierPledgesList().stream().filter(descends).toList());
    return (descends.test(stored.getPledge()) ? changed : changed.clearPledge().clearEarlierPledges()).build();
  }

  /// Whether the answer of the founder shows that it has not founded the successor, and never will. A founder whose
  /// data was fenced can have joined the current cluster since.
  static boolean isWithdrawn(Plan plan, MemberState founder) {
    boolean hasOlderData =
        founder.getClusterId() == plan.getFounderClusterId()
            || plan.getResult().getAncestorIdsList().contains(founder.getClusterId());
    return (hasOlderData || founder.getFailedPlanId() == Lineages.idOf(plan))
        && Lineages.idOf(founder.getPlan()) != Lineages.idOf(plan)
        && !Lineages.clusterIds(founder.getLineage()).contains(plan.getResult().getClusterId());
  }
}
