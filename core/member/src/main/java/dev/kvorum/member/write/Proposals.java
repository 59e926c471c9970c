package dev.kvorum.member.write;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RequestIds;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.request.Request;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The way into the log: checks and encodes a request, and gives it to the [WritePipeline]. Any thread.
///
/// @param applyLag the number of entries that are committed and not applied
public record Proposals(
    MemberConfig config, RequestIds ids, WritePipeline pipeline, LongSupplier applyLag, StateMemory memory,
    RequestTimes times, AppliedState state, Fairness fairness) {
  /// How far applying may lag behind the commit index before writes are turned away.
  private static final long APPLY_LAG_MAX = 5_000;

  /// Proposes `request` for a client. The permissions are checked when the entry is applied. If the client goes while
  /// the proposal waits for its turn, nothing is proposed.
  ///
  /// @param applied gets the outcome on the apply loop, also if applying has refused the request
  public void propose(Caller caller, Request request, Consumer<ApplyOutcome> applied, Reply<?> reply) {
    propose(caller, Proposal.ANY_TERM, request, applied, reply::refuse);
  }

  /// The same for the member itself.
  public void propose(Login login, Request request, Consumer<ApplyOutcome> applied, Consumer<EtcdException> refused) {
    propose(Caller.LOCAL.as(login), Proposal.ANY_TERM, request, applied, refused);
  }

  /// The same for what this member decides as the leader.
  ///
  /// @param leadership the term in which it must lead still, or the request is refused: the next leader may know better
  /// @param lifetime its end withdraws the request, unless Raft has got it
  public void proposeIn(
      long leadership, Lifetime lifetime, Request request, Consumer<ApplyOutcome> applied,
      Consumer<EtcdException> refused) {
    propose(Caller.LOCAL.as(Login.MEMBER).with(lifetime), leadership, request, applied, refused);
  }

  private void propose(
      Caller caller, long leadership, Request request, Consumer<ApplyOutcome> applied,
      Consumer<EtcdException> refused) {
    if (lagsTooFar(request) || !memory.hasRoomFor(request, state::view)) {
      refused.accept(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
      return;
    }
    AuthView users = state.rights();
    Identity who = caller.login().in(users);
    long id = ids.next();
    byte[] data = RequestCodec.encode(header(id, who), request);
    String type = RequestTimes.nameOf(request);
    long begun = times.now();
    if (data.length > config.requests().bytesMax()) {
      times.answered(type, true, begun); // as every refusal that is none of raft's
      refused.accept(EtcdException.of(EtcdError.REQUEST_TOO_LARGE));
      return;
    }
    // Otherwise any client that reaches a member could fill the disks of all, without a login.
    EtcdError forbidden = users.isEnabled() && who.isNobody() ? refusal(users, request) : null;
    if (forbidden != null) {
      refused.accept(EtcdException.of(forbidden));
      return;
    }
    caller.trace().enter(RequestTrace.Phase.QUEUE, begun);
    ProposalCost cost = ProposalCost.of(request, data.length, state);
    add(
        caller,
        new Proposal.Content(id, Bytes.wrap(data), null, leadership, cost),
        new Reply<>() {
          @Override
          public void complete(ApplyOutcome outcome) {
            times.answered(type, true, begun);
            applied.accept(outcome);
          }

          @Override
          public void refuse(EtcdException why) {
            times.answered(type, false, begun);
            times.failed(why);
            refused.accept(why);
          }
        });
  }

  /// etcd's rule. Fair admission does not need it, because a write waits while unapplied entries fill their memory. A
  /// quiet client would be refused for another client's burst.
  private boolean lagsTooFar(Request request) {
    long lagMax =
        config.leases().revokeFirst() && request instanceof Request.LeaseRevoke ? 2 * APPLY_LAG_MAX : APPLY_LAG_MAX;
    return !fairness.isEnabled() && applyLag.getAsLong() > lagMax;
  }

  private static @Nullable EtcdError refusal(AuthView users, Request toNobody) {
    return new PermissionCheck(users, Identity.NOBODY, PermissionCheck.Attached.UNKNOWN).refusal(toNobody);
  }

  private static RequestHeader header(long id, Identity who) {
    return who.isNobody() ? RequestHeader.of(id) : new RequestHeader(id, who.user(), who.authRevision());
  }

  /// Proposes a change of the members. It waits in the member's name, so the client's writes do not delay it.
  public void reconfigure(
      Caller caller, MembershipChange change, Consumer<ApplyOutcome> applied, Consumer<EtcdException> refused) {
    long id = ids.next();
    ProposalCost cost = new ProposalCost(ProposalCost.ENTRY, 0);
    ConfChange inRaft = Memberships.toRaft(id, change);
    Caller member = Caller.member(caller.home()).with(caller.lifetime());
    add(member, new Proposal.Content(id, Bytes.EMPTY, inRaft, Proposal.ANY_TERM, cost), Reply.of(applied, refused));
  }

  private void add(Caller caller, Proposal.Content content, Reply<ApplyOutcome> reply) {
    pipeline.add(new Proposal(pipeline, fairness, caller, content, content.cost().isCostly(config), reply));
  }

  public long nextLeaseId() {
    return ids.nextLeaseId();
  }
}
