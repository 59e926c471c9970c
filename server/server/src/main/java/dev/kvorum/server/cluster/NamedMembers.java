package dev.kvorum.server.cluster;

import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.config.founding.UrlComparison;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Matches the members of a running cluster to the names in `--initial-cluster`, by their peer URLs.
///
/// @param ids by name
/// @param urls by id
record NamedMembers(Map<String, Long> ids, Map<Long, List<GoUrl>> urls) {
  /// @throws IOException when the two lists differ
  static NamedMembers of(RemoteCluster running, Map<String, List<GoUrl>> configured, UrlComparison comparison)
      throws IOException {
    if (running.members().size() != configured.size()) {
      throw invalid(running, "member count is unequal");
    }
    Map<String, Long> ids = new HashMap<>();
    Map<Long, List<GoUrl>> urls = new TreeMap<>(Long::compareUnsigned);
    for (ClusterMember member : running.members()) {
      List<GoUrl> known = urlsOf(member, running);
      @Nullable String difference = null;
      for (Map.Entry<String, List<GoUrl>> entry : configured.entrySet()) {
        difference = comparison.difference(known, entry.getValue());
        if (difference == null) {
          ids.put(entry.getKey(), member.id());
          urls.put(member.id(), entry.getValue());
          break;
        }
      }
      if (difference != null) {
        throw invalid(
            running,
            "PeerURLs: no match found for existing member (%s, %s), last resolver error (%s)"
                .formatted(MemberIds.toHex(member.id()), list(member.peerUrlsOrNone()), difference));
      }
    }
    return new NamedMembers(ids, urls);
  }

  private static List<GoUrl> urlsOf(ClusterMember member, RemoteCluster running) throws IOException {
    List<GoUrl> urls = new ArrayList<>();
    for (String text : member.peerUrlsOrNone()) {
      try {
        urls.add(GoUrl.parse(text));
      } catch (ValueException e) {
        throw invalid(running, "failed to parse string to URL: \"" + text + "\"");
      }
    }
    return urls;
  }

  /// The message includes the whole cluster in Go's format, which reveals a mix-up of two clusters.
  private static IOException invalid(RemoteCluster running, String why) {
    StringBuilder members = new StringBuilder();
    for (ClusterMember member : running.members()) {
      members
          .append(members.isEmpty() ? "" : " ")
          .append("&{ID:").append(MemberIds.toHex(member.id()))
          .append(" RaftAttributes:{PeerURLs:").append(list(member.peerUrlsOrNone()))
          .append(" IsLearner:").append(member.isLearner())
          .append("} Attributes:{Name:").append(member.name())
          .append(" ClientURLs:").append(list(member.clientUrls())).append("}}");
    }
    return new IOException(
        "error validating peerURLs {ClusterID:%s Members:[%s] RemovedMemberIDs:[]}: %s"
            .formatted(MemberIds.toHex(running.clusterId()), members, why));
  }

  private static String list(List<String> texts) {
    return "[" + String.join(" ", texts) + "]";
  }

  /// @throws IOException when no member has the URLs of `name`
  long idOf(String name) throws IOException {
    Long id = ids.get(name);
    if (id == null) {
      throw new IOException("two members of the cluster lead to one address, and none to that of \"" + name + "\"");
    }
    return id;
  }

  /// The URLs of the other members.
  Map<Long, List<GoUrl>> withoutMember(long id) {
    Map<Long, List<GoUrl>> others = new LinkedHashMap<>(urls);
    others.remove(id);
    return others;
  }
}
