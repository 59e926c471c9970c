package dev.kvorum.healing.succession;

import com.google.protobuf.ByteString;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.util.List;

/// Checks that all endpoints of a command belong to one cluster. Pure functions, which throw a refusal as an
/// [EtcdException].
final class EndpointRules {
  private EndpointRules() {}

  /// What a member tells `etcdctl` about itself, which passes it on to the other endpoints.
  static ByteString identityOf(MemberState member) {
    Lineage lineage = Lineages.of(member);
    return MemberState.newBuilder()
        .setName(member.getName())
        .addAllPeerUrls(member.getPeerUrlsList())
        .setRunId(member.getRunId())
        .setClusterId(member.getClusterId())
        .setLineage(lineage.toBuilder().clearMachines().clearCommand())
        .build()
        .toByteString();
  }

  /// A copy of a cluster has its ID, so the survey must also have met the same process at each member's address.
  static void requireOneCluster(List<ByteString> identities, ClusterSurvey survey) throws IOException {
    Lineage lineage = survey.lineage();
    Lineage known = Lineage.newBuilder().addAllMachines(survey.knownMachines()).build();
    String own = describe(survey.own());
    for (ByteString identity : identities) {
      MemberState endpoint = MemberState.parseFrom(identity);
      MemberState answer = survey.replies().at(endpoint.getPeerUrlsList());
      if (!Lineages.areRelated(endpoint.getLineage(), lineage)) {
        throw PlanRules.refusal(
            "the endpoints belong to several clusters: " + own + ", and " + describe(endpoint) + ". Give the endpoints"
                + " of only one");
      } else if (Lineages.isLater(endpoint.getLineage(), lineage)
          && endpoint.getLineage().getClusterId() != lineage.getClusterId()) {
        throw PlanRules.notNow(describe(endpoint) + " has replaced " + own + "; ask that member");
      } else if (Roles.machineAt(known, endpoint.getPeerUrlsList()) == null
          || (answer != null && answer.getRunId() != endpoint.getRunId())) {
        throw PlanRules.notNow(
            describe(endpoint) + " is not the member that " + survey.own().getName() + " knows. If it belongs to a"
                + " copy of the cluster, take it out of the endpoints. If it has just restarted, try again");
      }
    }
  }

  private static String describe(MemberState member) {
    return member.getName() + " of cluster " + MemberIds.toHex(member.getClusterId()) + " at "
        + String.join(",", member.getPeerUrlsList());
  }
}
