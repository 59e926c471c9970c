package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whether a member is to be a voter or a read replica: by the last `etcdctl cluster` command, or else by its flags.
/// Thread-safe.
///
/// @param flags the settings before the lineage is applied
public record Roles(MemberConfig flags, Supplier<Lineage> source) {
  /// For a member that takes no part in `etcdctl cluster`.
  public static Roles byFlags(MemberConfig flags) {
    return new Roles(flags, Lineage::getDefaultInstance);
  }

  /// The default instance if there is none.
  public Lineage lineage() {
    return source.get();
  }

  public boolean isReplica() {
    return isReplica(lineage(), flags.advertised().peer(), flags.cluster().isReadReplica());
  }

  public static boolean isReplica(Lineage lineage, List<String> peerUrls, boolean hasReplicaFlag) {
    Machine machine = machineAt(lineage, peerUrls);
    return machine != null && machine.getOverridesFlag() ? !machine.getIsVoter() : hasReplicaFlag;
  }

  /// Whether a command has made `other` a read replica, whatever its flags are.
  public boolean isToBeReplica(ClusterMember other) {
    return isReplica(lineage(), other.peerUrlsOrNone(), false);
  }

  /// Whether a command has made the member a read replica, so that it has to give up a vote if it has one.
  public boolean isDemoted() {
    Machine machine = machineAt(lineage(), flags.advertised().peer());
    return machine != null && !machine.getIsVoter() && isReplica();
  }

  public MemberConfig config(boolean isReadReplica) {
    return flags.withCluster(cluster -> cluster.withReadReplica(isReadReplica));
  }

  /// Whether a successor has replaced that cluster.
  public boolean isReplaced(long clusterId) {
    return lineage().getAncestorIdsList().contains(clusterId);
  }

  public String describeReplacement(long clusterId) {
    return "cluster " + MemberIds.toHex(clusterId) + " has been replaced by cluster "
        + MemberIds.toHex(lineage().getClusterId());
  }

  public static @Nullable Machine machineAt(Lineage lineage, List<String> peerUrls) {
    return lineage.getMachinesList().stream()
        .filter(machine -> !Collections.disjoint(machine.getPeerUrlsList(), peerUrls))
        .findFirst()
        .orElse(null);
  }
}
