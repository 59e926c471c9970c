package dev.kvorum.member.lease;

import dev.kvorum.api.placementpb.TtlPage;
import dev.kvorum.api.placementpb.TtlQuery;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.state.lease.RemainingTtl;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The remaining TTLs that a leader keeps for its successor, after a transfer that etcd would not have made. Owned by
/// the apply loop.
///
/// They are read when the member stops leading, so no renewal is acknowledged after that. They do not run down, so the
/// time of the transfer counts against no lease.
final class TtlOffer {
  /// Older releases offer their TTLs also at a stop, as `lease-ttls`. That method is neither asked nor answered.
  static final PeerMethod<TtlQuery, TtlPage> METHOD =
      new PeerMethod<>("remaining-ttls", TtlQuery.parser(), TtlPage.parser());

  /// A lease takes up to 22 bytes, and an answer between members may hold 1 MiB.
  private static final int PAGE_LEASES_MAX = 32_768;

  private final ApplyLoop applyLoop;
  private final LeaderTransfers transfers;
  private final long keepNanos;

  /// The IDs of later leases, to which the time of an earlier lease with the same ID must not be given.
  private Set<Long> grantedSince = new HashSet<>();
  private List<RemainingTtl> ttls = List.of();
  private long term;

  TtlOffer(ApplyLoop applyLoop, LeaderTransfers transfers, long keepNanos) {
    this.applyLoop = applyLoop;
    this.transfers = transfers;
    this.keepNanos = keepNanos;
  }

  /// @param ledTerm the term whose leadership has just ended
  void keep(long ledTerm, List<RemainingTtl> remaining) {
    withdraw();
    term = ledTerm;
    ttls = remaining;
    applyLoop.loop().schedule(
        keepNanos,
        () -> {
          if (term == ledTerm) {
            withdraw();
          }
        });
  }

  void granted(long id) {
    if (!ttls.isEmpty()) {
      grantedSince.add(id);
    }
  }

  void withdraw() {
    ttls = List.of();
    grantedSince = new HashSet<>();
  }

  /// Answers when this member has applied what the successor had: it has stopped leading then, and has seen each grant
  /// that the successor had seen. Any thread.
  void answer(TtlQuery query, Reply<TtlPage> reply) {
    if (transfers.offersTtlsOf(query.getTerm())) {
      Runnable answer = () -> reply.complete(page(query));
      applyLoop.whenApplied(
          query.getAppliedIndex(), new WaitingTask(Caller.member(applyLoop.loop()), answer, reply::refuse));
    } else {
      reply.complete(TtlPage.getDefaultInstance()); // at once, because a leader that has resigned may apply nothing
    }
  }

  private TtlPage page(TtlQuery query) {
    int from = query.getOffset();
    if (query.getTerm() != term || from < 0 || from >= ttls.size()) {
      return TtlPage.getDefaultInstance();
    }
    int to = Math.min(from + PAGE_LEASES_MAX, ttls.size());
    TtlPage.Builder page = TtlPage.newBuilder().setNextOffset(to == ttls.size() ? 0 : to);
    for (RemainingTtl ttl : ttls.subList(from, to)) {
      if (!grantedSince.contains(ttl.id())) {
        page.addLeases(TtlPage.Lease.newBuilder().setId(ttl.id()).setRemainingNanos(ttl.nanos()));
      }
    }
    return page.build();
  }
}
