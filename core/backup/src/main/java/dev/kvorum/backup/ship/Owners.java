package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.member.MemberView;
import java.util.SortedSet;
import java.util.TreeSet;

/// Describes a cluster for its backup.
final class Owners {
  private Owners() {}

  static Owner of(MemberView local) {
    SortedSet<String> urls = new TreeSet<>(local.config().advertised().peer());
    local.state().membership().others(local.memberId()).forEach(member -> urls.addAll(member.peerUrlsOrNone()));
    return Owner.newBuilder().addAllPeerUrls(urls).setTokenHash(local.config().cluster().tokenHash()).build();
  }
}
