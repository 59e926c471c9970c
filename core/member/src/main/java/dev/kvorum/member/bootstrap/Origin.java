package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.raft.Peer;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MemberJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How a member enters its cluster, which fixes its member ID and cluster ID.
public sealed interface Origin {
  long memberId();

  long clusterId();

  /// A founding member. All founders compute the same IDs independently.
  ///
  /// @param members all founders, ordered by ID
  record Founder(long memberId, List<ClusterMember> members) implements Origin {
    public Founder {
      members = List.copyOf(members);
    }

    @Override
    public long clusterId() {
      return MemberIds.ofCluster(members.stream().map(ClusterMember::id).toList());
    }

    /// The founders as Raft peers.
    public List<Peer> peers() {
      return members.stream().map(member -> new Peer(member.id(), Bytes.utf8(MemberJson.encode(member)))).toList();
    }

    /// @param name this member's
    /// @param cluster peer URLs of all founders by name, this one's among them
    /// @param token sets clusters apart that are founded with the same URLs
    /// @throws StartupException when `name` is not among them, or two of them would have one id
    public static Founder of(String name, Map<String, List<String>> cluster, String token) throws StartupException {
      TreeMap<Long, ClusterMember> byId = new TreeMap<>(Long::compareUnsigned);
      for (Map.Entry<String, List<String>> entry : cluster.entrySet()) {
        List<String> urls = entry.getValue().stream().sorted().toList();
        long id = MemberIds.ofBootstrap(urls, token);
        ClusterMember member = ClusterMember.voter(id, urls).withAttributes(entry.getKey(), List.of());
        if (byId.put(id, member) != null) {
          throw new StartupException("member exists with identical ID " + MemberIds.toHex(id));
        }
      }
      for (ClusterMember member : byId.values()) {
        if (member.name().equals(name)) {
          return new Founder(member.id(), new ArrayList<>(byId.values()));
        }
      }
      throw new StartupException("couldn't find local name \"" + name + "\" in the initial cluster configuration");
    }
  }

  /// Members of a running cluster have added it.
  ///
  /// @param cluster this member included
  record Addition(long memberId, RemoteCluster cluster) implements Origin {
    @Override
    public long clusterId() {
      return cluster.clusterId();
    }
  }
}
