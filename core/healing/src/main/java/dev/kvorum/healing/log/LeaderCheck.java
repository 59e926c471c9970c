package dev.kvorum.healing.log;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.LogOffer;
import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.MemberIds;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets this member vote for another member, or follow it, only if their logs have no [LogOutlines#conflict].
///
/// That costs a round trip in each election. The check therefore ends when all voters have been seen ready in one term,
/// because none of them can then hold another history. On a read replica it never ends, because the voters can be
/// stopped and restored while the replica runs.
///
/// This member asks for the other's outline. If it cannot call that member, it gets the outline from [LogOffers].
/// Thread-safe.
public final class LeaderCheck {
  /// Messages of further senders and terms are dropped. Raft repeats them.
  private static final int PENDING_MAX = 16;

  private static final String UNREACHABLE =
      "the member waits for that member to call. If this lasts, check the DNS, the firewall and the peer certificates";

  private final MemberView local;
  private final MemberActions actions;
  private final OwnOutline outline;
  private final Set<Claim> pending = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Claim admittedLeader;
  private volatile Message.@Nullable Vote lastVote;
  private volatile boolean hasEnded;
  private volatile boolean isSaidToBeRemoved;

  /// A member says that it leads in `term`, or asks for a vote.
  private record Claim(long from, long term, boolean leads) {}

  public LeaderCheck(MemberView local, MemberActions actions, OwnOutline outline) {
    this.local = local;
    this.actions = actions;
    this.outline = outline;
  }

  /// On the apply loop.
  public void start(HealthReader health) {
    ClusterHealth now = health.now();
    if (isSaidToBeRemoved && isRemovalConfirmed(now)) {
      actions.retire();
    } else if (!isSaidToBeRemoved && mayEnd(now)) {
      hasEnded = true;
      if (isSaidToBeRemoved) { // just now
        actions.retire();
      }
    } else {
      local.loop().schedule(local.electionNanos(), () -> start(health));
    }
  }

  /// A copy from another history may have removed this member. It never becomes ready beside this history's quorum.
  public boolean checksRemoval() {
    isSaidToBeRemoved = true;
    return !hasEnded;
  }

  /// The health has only the members in this member's log, which is empty if it was removed as it joined.
  private boolean isRemovalConfirmed(ClusterHealth now) {
    return !now.etcdMembers().isEmpty()
        || local.peers().peers().stream()
            .filter(PeerState::hasAnswered)
            .flatMap(peer -> Stream.ofNullable(peer.status()))
            .filter(status -> status.getIsReady() && status.getClusterId() == local.clusterId())
            .anyMatch(status -> status.getMembersList().stream().noneMatch(each -> each.getId() == local.memberId()));
  }

  /// Before it is ready, a member may know no voters at all.
  private boolean mayEnd(ClusterHealth now) {
    return !local.isReadReplica()
        && now.isSelfHealthy()
        && now.membership().voters().stream().allMatch(v -> isInOwnHistory(v.id(), now));
  }

  /// An older Kvorum does not tell its term.
  private boolean isInOwnHistory(long id, ClusterHealth now) {
    MemberStatus status = now.statuses().get(id);
    boolean hasOwnTerm = status == null || status.getTerm() == 0 || status.getTerm() == local.raft().term();
    return now.etcdMembers().contains(id) || (now.isHealthy(id) && hasOwnTerm);
  }

  /// The first message of a claim is delivered after the comparison.
  public boolean admits(Message message) {
    if (hasEnded) {
      return true;
    }
    boolean leads =
        message instanceof Message.Append
            || message instanceof Message.Heartbeat
            || message instanceof Message.InstallSnapshot;
    Claim claim = new Claim(message.from(), message.term(), leads);
    if (claim.equals(admittedLeader) || !(leads || message instanceof Message.Vote)) {
      return true;
    }
    if (leads && local.raft().committed() == 0 && local.state().membership().members().isEmpty()) {
      admittedLeader = claim; // this member has no history, and after a restart no address at which it could ask
      return true;
    }
    if (message instanceof Message.Vote vote) {
      lastVote = vote;
    }
    if (pending.size() < PENDING_MAX && pending.add(claim)) {
      ask(claim, 0, status -> compare(claim, message, status), why -> failed(claim, message, why));
    }
    return false;
  }

  private void ask(Claim claim, long recordOf, Consumer<MemberStatus> answered, Consumer<EtcdException> failed) {
    StatusQuery query = StatusQuery.newBuilder().setLogFor(local.memberId()).setRecordOf(recordOf).build();
    long timeoutNanos = local.config().raft().questionTimeoutNanos();
    local.ask(claim.from(), PeerMonitor.STATUS.question(query), timeoutNanos, Reply.of(answered, failed));
  }

  private void compare(Claim claim, Message held, MemberStatus status) {
    LogOutline other = status.getLog();
    if (status.getMemberId() != claim.from() || status.getPhase() != MemberStatus.Phase.RUNNING) {
      pending.remove(claim);
    } else if (!status.hasLog()) {
      admit(claim, held);
    } else if (other.getTerm() != claim.term() || (claim.leads() && !other.getIsLeader())) {
      pending.remove(claim); // the message is out of date
    } else {
      outline.read(
          own -> {
            if (isAdmissible(claim, own, other)) {
              admit(claim, held);
            } else {
              refuse(claim, own, other);
            }
          });
    }
  }

  private static boolean isAdmissible(Claim claim, LogOutline own, LogOutline other) {
    // Raft rejects such a candidate itself. Without pre-vote, no election ends unless it learns the term.
    boolean isOlderCandidate = !claim.leads() && LogOutlines.compareAge(other, own) < 0;
    return isOlderCandidate || LogOutlines.conflict(own, other) == null;
  }

  /// A leader repeats its messages. A candidate asks only once in a term, so its request is delivered now.
  void offered(LogOffer offer) {
    LogOutline other = offer.getLog();
    if (hasEnded || other.getRunsCount() == 0 || other.getTerm() < local.raft().term()) {
      return;
    }
    Claim claim = new Claim(offer.getFrom(), other.getTerm(), other.getIsLeader());
    Message.Vote vote = lastVote;
    outline.read(
        own -> {
          if (!isAdmissible(claim, own, other)) {
            reportConflict(claim, own, other);
          } else if (claim.leads()) {
            admittedLeader = claim;
          } else if (vote != null && vote.from() == claim.from() && vote.term() == claim.term()) {
            actions.deliver(vote);
          }
        });
  }

  private void failed(Claim claim, Message held, EtcdException why) {
    if (why.code() == GrpcCode.UNIMPLEMENTED) {
      admit(claim, held);
      return;
    }
    pending.remove(claim);
    reportWait(claim, "its peer URL gives no answer", UNREACHABLE);
  }

  private void admit(Claim claim, Message held) {
    if (claim.leads()) {
      admittedLeader = claim;
    }
    pending.remove(claim);
    actions.deliver(held);
  }

  /// If a quorum follows the other member, this member restarts, and its start finds the directory outdated.
  private void refuse(Claim claim, LogOutline own, LogOutline other) {
    reportConflict(claim, own, other);
    if (!claim.leads()) {
      pending.remove(claim);
      return;
    }
    ask(
        claim,
        local.memberId(),
        status -> {
          if (status.hasRecord() && status.hasLog() && LogOutlines.conflict(own, status.getLog()) != null) {
            local.loop().execute(actions::restart);
          } else {
            pending.remove(claim);
          }
        },
        why -> pending.remove(claim));
  }

  private void reportConflict(Claim claim, LogOutline own, LogOutline other) {
    reportWait(
        claim,
        LogOutlines.conflict(own, other) + ", so one of the two may run on a copy from another history",
        "start all members. Those whose data the majority does not continue are then outdated");
  }

  /// A member with a leader has only refused a member that Raft would refuse, too.
  private void reportWait(Claim claim, String why, String next) {
    if (local.raft().lead() == 0) {
      local.healingLog().reportState(
          HealingStep.WAITING, "member " + MemberIds.toHex(claim.from()) + " may not lead this member: " + why, next);
    }
  }
}
