package dev.kvorum.embed.member;

import dev.kvorum.member.Member;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.server.config.ClusterText;
import dev.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Compares `initial-cluster` with the cluster in the data directory.
///
/// etcd ignores the flag once the directory exists. A lone member that is later configured as one of three would go on
/// alone, and accept writes that the other two never see.
final class InitialCluster {
  private InitialCluster() {}

  /// Whether `config` founds a cluster that has another ID than that of `member`, and no other member in common with
  /// it. Settings that are merely out of date after a change of the members never do.
  static boolean contradicts(ServerConfig config, Member member) throws IOException {
    Map<String, List<String>> founders = ClusterText.texts(config.bootstrap().cluster());
    boolean founds = !config.bootstrap().existing() && !config.healing().autoJoin();
    if (!founds || founders.size() < 2 || !founders.containsKey(config.name())) {
      return false;
    }
    Set<String> others = new HashSet<>();
    founders.forEach((name, urls) -> others.addAll(name.equals(config.name()) ? List.of() : urls));
    List<String> known =
        member.membership().members().stream().flatMap(each -> each.peerUrlsOrNone().stream()).toList();
    return !known.isEmpty()
        && Collections.disjoint(others, known)
        && Origin.Founder.of(config.name(), founders, config.bootstrap().token()).clusterId() != member.clusterId();
  }
}
