package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Describes a cluster for its backup, and recognizes it there.
public final class Owners {
  private Owners() {}

  public static long tokenHash(MemberConfig config) {
    return MemberIds.ofBootstrap(List.of(), config.cluster().token());
  }

  static Owner of(MemberView local) {
    SortedSet<String> urls = new TreeSet<>(local.config().advertised().peer());
    local.state().membership().others(local.memberId()).forEach(member -> urls.addAll(member.peerUrlsOrNone()));
    return Owner.newBuilder().addAllPeerUrls(urls).setTokenHash(tokenHash(local.config())).build();
  }
}
