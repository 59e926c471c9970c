package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.member.MemberView;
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
    if (!local.config().cluster().initial().containsKey(local.config().name())) {
      // A former read replica. The listed members must not take the history before this one for the latest.
      local.config().cluster().initial().values().forEach(urls::addAll);
    }
    return Owner.newBuilder().addAllPeerUrls(urls).setTokenHash(local.config().cluster().tokenHash()).build();
  }
}
