package dev.kvorum.member.consensus;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Ticket;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One of this member's proposals, from its encoding until its waiter has heard the outcome.
final class PendingProposal extends Ticket {
  final Bytes data;

  /// What its waiter is parked under.
  final long id;

  /// The only term in which it may enter the log, with this member leading; or [RaftLoop#ANY_TERM].
  final long leadership;

  final boolean isCostly;
  final BooleanSupplier isCancelled;

  /// Set by the apply loop, before [RaftLoop#ended]. Null if the proposal was not applied.
  @Nullable CommitTime committed;

  // Owned by the raft loop.
  boolean hasEnded;
  boolean isProposed;
  long proposedNanos;

  /// [WriteBacklog#appliedCost] at that time.
  long appliedCostWhenSent;

  /// The client of a proposal.
  record Source(ClientId client, RequestTrace trace, BooleanSupplier isCancelled) {
    static final Source MEMBER = new Source(ClientId.MEMBER, RequestTrace.NONE, () -> false);
  }

  PendingProposal(Bytes data, long id, long leadership, Source source, ProposalCost cost, boolean isCostly) {
    super(source.client(), cost.resource(), cost.total(), cost.total(), source.trace());
    this.data = data;
    this.id = id;
    this.leadership = leadership;
    this.isCostly = isCostly;
    this.isCancelled = source.isCancelled();
  }
}
