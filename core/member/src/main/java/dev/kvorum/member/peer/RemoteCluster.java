package dev.kvorum.member.peer;

import dev.kvorum.state.membership.ClusterMember;
import java.util.List;

/// A running cluster, as one of its members reports it.
public record RemoteCluster(long clusterId, List<ClusterMember> members) {
  public RemoteCluster {
    members = List.copyOf(members);
  }
}
