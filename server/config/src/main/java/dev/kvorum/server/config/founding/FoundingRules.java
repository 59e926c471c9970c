package dev.kvorum.server.config.founding;

import dev.kvorum.server.config.ClusterText;
import dev.kvorum.server.config.GoUrl;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What must fit together for a member to found a cluster, whether with nothing or with a saved state; in etcd's words.
///
/// @param name this member's
/// @param advertised the peer URLs that it tells others
/// @param cluster peer URLs of all founders by name
/// @param urls compares them
public record FoundingRules(
    String name, List<GoUrl> advertised, Map<String, List<GoUrl>> cluster, UrlComparison urls) {
  /// @throws IOException when no cluster can be founded that way
  public void require() throws IOException {
    requireLocalName();
    requireAdvertised();
    requireEachUrlOnce("initial cluster", cluster);
  }

  public void requireLocalName() throws IOException {
    if (!cluster.containsKey(name)) {
      throw new IOException("couldn't find local name \"" + name + "\" in the initial cluster configuration");
    }
  }

  /// @param what the cluster is called in the refusal
  public static void requireEachUrlOnce(String what, Map<String, List<GoUrl>> cluster) throws IOException {
    Set<GoUrl> seen = new HashSet<>();
    for (List<GoUrl> of : cluster.values()) {
      for (GoUrl url : of) {
        if (!seen.add(url)) {
          throw new IOException(what + " " + ClusterText.of(cluster) + " has duplicate url");
        }
      }
    }
  }

  /// The advertised peer URLs must match this member's entry in the initial cluster.
  private void requireAdvertised() throws IOException {
    List<GoUrl> told = cluster.getOrDefault(name, List.of());
    @Nullable String difference = urls.difference(advertised, told);
    if (difference == null) {
      return;
    }
    String missing = missing(told, advertised, name + "=");
    if (!missing.isEmpty()) {
      throw new IOException(
          "--initial-cluster has " + missing + " but missing from --initial-advertise-peer-urls="
              + GoUrl.join(advertised) + " (" + difference + ")");
    }
    throw new IOException(
        "--initial-advertise-peer-urls has " + missing(advertised, told, "") + " but missing from --initial-cluster="
            + ClusterText.of(Map.of(name, told)));
  }

  private static String missing(Collection<GoUrl> from, Collection<GoUrl> in, String prefix) {
    return from.stream().filter(url -> !in.contains(url)).map(url -> prefix + url).collect(Collectors.joining(","));
  }
}
