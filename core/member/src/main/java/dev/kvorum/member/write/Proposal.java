package dev.kvorum.member.write;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.apply.Waiter;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.Ticket;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.state.ApplyOutcome;
import org.jspecify.annotations.Nullable;

/// One of this member's writes, from its encoding until its outcome is known.
final class Proposal extends Ticket implements Waiter {
  /// For proposals that mean the same under any leader.
  static final long ANY_TERM = -1;

  /// A proposal passes the states in this order, and may leave some out.
  enum State {
    /// On its way to the raft loop.
    NEW,
    /// It waits for a leader or for room. It is dropped if its client goes.
    QUEUED,
    /// A leader has got it, so it may take effect whatever its client does.
    IN_RAFT,
    /// That leader has been replaced. The outcome is unknown, and the proposal is never sent again.
    INTERRUPTED,
    DONE
  }

  /// What is proposed.
  ///
  /// @param change null unless it is a change of the members
  /// @param leadership the only term in which it may enter the log, with this member leading; or [#ANY_TERM]
  record Content(long id, Bytes data, @Nullable ConfChange change, long leadership, ProposalCost cost) {}

  final Content content;
  final boolean isCostly;
  final long begunNanos;
  private final WritePipeline pipeline;
  private final Reply<ApplyOutcome> reply;

  /// Set by the apply loop, before [WritePipeline#ended]. Null if the proposal was not applied.
  @Nullable CommitTime committed;

  // Owned by the raft loop.
  State state = State.NEW;
  long leader;
  long proposedNanos;

  /// The cost of all applied entries at that time, and of this member's.
  long appliedCostWhenSent;
  long ownAppliedCostWhenSent;

  /// Null until it has reached the raft loop.
  Contention.@Nullable Write write;

  Proposal(
      WritePipeline pipeline, Fairness fairness, Caller caller, Content content, boolean isCostly,
      Reply<ApplyOutcome> reply) {
    super(fairness, caller, content.cost().resource(), content.cost().total(), content.cost().total());
    this.pipeline = pipeline;
    this.content = content;
    this.isCostly = isCostly;
    this.begunNanos = fairness.clock().nanos();
    this.reply = reply;
  }

  int bytes() {
    return content.data().size();
  }

  void moveTo(State next) {
    Invariant.check(next.compareTo(state) > 0, "a proposal goes back to an earlier state");
    state = next;
  }

  @Override
  public void committed(CommitTime time) {
    committed = time;
    trace().committed(time.atNanos(), time.walNanos());
  }

  @Override
  public void applied(ApplyOutcome outcome) {
    pipeline.ended(this);
    reply.complete(outcome);
    release();
  }

  @Override
  public void lost() {
    reply.refuse(EtcdException.of(EtcdError.STOPPED));
    release();
  }

  /// Does nothing if the proposal has its outcome, or is being applied.
  @Override
  public void refuse(EtcdException why) {
    if (pipeline.tryEnd(this)) {
      reply.refuse(why);
      release();
    }
  }
}
