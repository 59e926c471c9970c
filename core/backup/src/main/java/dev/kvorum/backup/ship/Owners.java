package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.MemberConfig;
import java.util.SortedSet;
import java.util.TreeSet;

/// Describes a cluster for its backup.
final class Owners {
  private Owners() {}

  /// Leaves out learners. They cannot continue a cluster, and `--initial-cluster` does not list read replicas.
  static Owner of(MemberView local) {
    SortedSet<String> urls = new TreeSet<>(local.config().advertised().peer());
    local.state().membership().others(local.memberId()).stream()
        .filter(member -> !member.isLearner())
        .forEach(member -> urls.addAll(member.peerUrlsOrNone()));
    MemberConfig config = local.config();
    if (!config.cluster().initial().containsKey(config.name())
        && local.world().disk().exists(config.successionFile())) {
      // A former read replica. The listed members must not take the history before this one for the latest.
      config.cluster().initial().values().forEach(urls::addAll);
    }
    return Owner.newBuilder().addAllPeerUrls(urls).setTokenHash(local.config().cluster().tokenHash()).build();
  }
}
