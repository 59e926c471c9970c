package dev.kvorum.member.lease;

import com.google.protobuf.BytesValue;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.member.lease.TtlPages.Page;
import dev.kvorum.member.lease.TtlPages.Query;
import dev.kvorum.state.lease.RemainingTtl;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The remaining TTLs that a leader keeps for its successor after a planned transfer. Owned by the apply loop.
///
/// They are read when the member stops leading, so no renewal is acknowledged after that. They do not run down, so the
/// time of the transfer counts against no lease.
final class TtlOffer {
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
  void answer(BytesValue request, Reply<BytesValue> reply) {
    Query query = Query.decode(request);
    if (query == null || !transfers.wasPlannedIn(query.term())) {
      reply.complete(Page.EMPTY.encode()); // at once, because a leader that has resigned may apply nothing
    } else {
      Runnable answer = () -> reply.complete(page(query).encode());
      applyLoop.whenApplied(query.appliedIndex(), applyLoop.loop(), answer, reply::refuse);
    }
  }

  private Page page(Query query) {
    if (query.term() != term || query.offset() >= ttls.size()) {
      return Page.EMPTY;
    }
    int from = (int) query.offset();
    int to = Math.min(from + TtlPages.LEASES_MAX, ttls.size());
    return new Page(
        to == ttls.size() ? 0 : to,
        ttls.subList(from, to).stream().filter(ttl -> !grantedSince.contains(ttl.id())).toList());
  }
}
