package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.apply.Waiter;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.PendingProposal.Source;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.request.Request;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The way into the log: checks that the member keeps up, encodes, parks the proposer, and hands on to raft. Any thread.
public final class Proposals {
  /// How far applying may lag behind the commit index before writes are turned away.
  private static final long APPLY_LAG_MAX = 5_000;

  /// How many proposers may wait at once, whatever holds them up.
  private static final int PARKED_MAX = 65_536;

  private final MemberConfig config;
  private final RequestIds ids;
  private final Waiters waiters;
  private final RaftLoop raftLoop;
  private final ApplyLoop applyLoop;
  private final StateMemory memory;
  private final RequestTimes times;
  private final AppliedState state;
  private final Fairness fairness;

  public Proposals(
      MemberConfig config,
      RequestIds ids,
      Waiters waiters,
      RaftLoop raftLoop,
      ApplyLoop applyLoop,
      StateMemory memory,
      RequestTimes times,
      AppliedState state,
      Fairness fairness) {
    this.config = config;
    this.ids = ids;
    this.waiters = waiters;
    this.raftLoop = raftLoop;
    this.applyLoop = applyLoop;
    this.memory = memory;
    this.times = times;
    this.state = state;
    this.fairness = fairness;
  }

  /// Proposes `request` for whoever is signed in as `login`: applying it judges whether he may. `applied` hears the
  /// outcome, a refusal at apply included, on the apply loop.
  ///
  /// What somebody has to be known for is refused here to who is nobody: or everybody who reaches a member could fill
  /// the disks of all.
  public void propose(
      Login login, Request request, Consumer<ApplyOutcome> applied, Consumer<EtcdException> refused) {
    propose(login, Source.MEMBER, RaftLoop.ANY_TERM, request, applied, refused);
  }

  /// The same for a client, whose trace gets the phases of the request.
  ///
  /// @param reply gets a refusal. If it is cancelled while the proposal waits for its turn, nothing is proposed
  public void propose(Caller caller, Request request, Consumer<ApplyOutcome> applied, Reply<?> reply) {
    Source source = new Source(fairness.queuedAs(caller.client()), caller.trace(), reply::isCancelled);
    propose(caller.login(), source, RaftLoop.ANY_TERM, request, applied, reply::refuse);
  }

  /// As [#propose], for what this member decides as the leader.
  ///
  /// @param leadership the term in which it must lead still, or the request is refused: the next leader may know better
  public void proposeIn(
      long leadership, Request request, Consumer<ApplyOutcome> applied, Consumer<EtcdException> refused) {
    propose(Login.MEMBER, Source.MEMBER, leadership, request, applied, refused);
  }

  private void propose(
      Login login,
      Source source,
      long leadership,
      Request request,
      Consumer<ApplyOutcome> applied,
      Consumer<EtcdException> refused) {
    long lagMax =
        config.leases().revokeFirst() && request instanceof Request.LeaseRevoke ? 2 * APPLY_LAG_MAX : APPLY_LAG_MAX;
    if (raftLoop.status().committed() - applyLoop.appliedIndex() > lagMax
        || !memory.hasRoomFor(request, state::view)) {
      refused.accept(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
      return;
    }
    if (waiters.count() >= PARKED_MAX) {
      refused.accept(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
      return;
    }
    AuthView users = state.rights();
    Identity who = login.in(users);
    long id = ids.next();
    byte[] data = RequestCodec.encode(header(id, who), request);
    String type = RequestTimes.nameOf(request);
    long begun = times.now();
    if (data.length > config.requests().bytesMax()) {
      times.answered(type, true, begun); // as every refusal that is none of raft's
      refused.accept(EtcdException.of(EtcdError.REQUEST_TOO_LARGE));
      return;
    }
    EtcdError forbidden = users.isEnabled() && who.isNobody() ? refusal(users, request) : null;
    if (forbidden != null) {
      refused.accept(EtcdException.of(forbidden));
      return;
    }
    RequestTrace trace = source.trace();
    ProposalCost cost = ProposalCost.of(request, data.length, state::view);
    PendingProposal proposal =
        new PendingProposal(Bytes.wrap(data), id, leadership, source, cost, cost.isCostly(config));
    waiters.park(
        id,
        new Waiter() {
          @Override
          public boolean isProposed() {
            return proposal.isProposed;
          }

          @Override
          public void committed(CommitTime time) {
            proposal.committed = time;
            trace.committed(time.atNanos(), time.walNanos());
          }

          @Override
          public void applied(ApplyOutcome outcome) {
            raftLoop.ended(proposal);
            times.answered(type, true, begun);
            applied.accept(outcome);
          }

          @Override
          public void refused(EtcdException why) {
            raftLoop.ended(proposal);
            times.answered(type, false, begun);
            times.failed(why);
            refused.accept(why);
          }
        });
    trace.enter(RequestTrace.Phase.QUEUE, begun);
    raftLoop.propose(proposal);
  }

  private static @Nullable EtcdError refusal(AuthView users, Request toNobody) {
    return new PermissionCheck(users, Identity.NOBODY, PermissionCheck.Attached.UNKNOWN).refusal(toNobody);
  }

  private static RequestHeader header(long id, Identity who) {
    return who.isNobody() ? RequestHeader.of(id) : new RequestHeader(id, who.user(), who.authRevision());
  }

  /// Proposes a change of the members; its id is given here. As [#propose].
  public void reconfigure(MembershipChange change, Consumer<ApplyOutcome> applied, Consumer<EtcdException> refused) {
    long id = ids.next();
    waiters.park(
        id,
        new Waiter() {
          @Override
          public void applied(ApplyOutcome outcome) {
            applied.accept(outcome);
          }

          @Override
          public void refused(EtcdException why) {
            refused.accept(why);
          }
        });
    raftLoop.proposeConfChange(Memberships.toRaft(id, change), id);
  }

  public long nextLeaseId() {
    return ids.nextLeaseId();
  }
}
