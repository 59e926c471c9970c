package dev.kvorum.member.cluster;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberAddResponse;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberListResponse;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteResponse;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveResponse;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.api.etcdserverpb.MemberUpdateResponse;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LeaderCalls;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.raft.Status;
import dev.kvorum.raft.tracker.Progress;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The Cluster RPCs, which list and change the members. Any thread.
///
/// A change is checked twice. Before the proposal, [StrictReconfig] checks that a quorum remains. When the change is
/// applied, it is validated against the membership at that time.
public final class ClusterService {
  /// The share of the leader's log that a learner needs to be promoted.
  private static final double READY_SHARE = 0.9;

  private static final long APPLIED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final World world;
  private final MemberConfig config;
  private final ReadIndex readIndex;
  private final RaftLoop raftLoop;
  private final ApplyLoop applyLoop;
  private final Proposals proposals;
  private final LeaderCalls leader;
  private final StrictReconfig strict;
  private final ReconfigLog log;
  private final Supplier<MembershipView> membership;
  private final Headers headers;
  private final Meters meters;
  private final ReadReplicas readReplicas;

  public ClusterService(
      World world,
      MemberConfig config,
      RaftLoop raftLoop,
      ReadIndex readIndex,
      ApplyLoop applyLoop,
      Proposals proposals,
      LeaderCalls leader,
      PeerLinks links,
      Supplier<MembershipView> membership,
      Headers headers,
      Meters meters,
      ReadReplicas readReplicas) {
    this.world = world;
    this.config = config;
    this.readIndex = readIndex;
    this.raftLoop = raftLoop;
    this.applyLoop = applyLoop;
    this.proposals = proposals;
    this.leader = leader;
    this.strict = new StrictReconfig(world.clock(), headers.memberId(), links);
    this.log = new ReconfigLog(headers.memberId());
    this.membership = membership;
    this.headers = headers;
    this.meters = meters;
    this.readReplicas = readReplicas;
  }

  public void memberList(MemberListRequest request, Caller caller, Reply<Encoded> reply) {
    if (request.getLinearizable()) {
      readIndex.await(caller, () -> reply.complete(list()), reply::refuse);
    } else {
      reply.complete(list());
    }
  }

  private Encoded list() {
    return Encoded.wrap(
        MemberListResponse.newBuilder().setHeader(headers.at(0)).addAllMembers(members()).build().toByteArray());
  }

  /// Adds a voter or a learner, which may then start and join.
  public void memberAdd(MemberAddRequest request, Caller caller, Reply<Encoded> reply) {
    if (!PeerUrlSyntax.areValid(request.getPeerURLsList())) {
      reply.refuse(EtcdException.of(EtcdError.MEMBER_BAD_URLS));
      return;
    }
    List<String> urls = request.getPeerURLsList().stream().map(String::strip).sorted().toList();
    long id = MemberIds.ofAddition(urls, TimeUnit.MILLISECONDS.toSeconds(world.clock().wallMillis()));
    ClusterMember added = request.getIsLearner() ? ClusterMember.learner(id, urls) : ClusterMember.voter(id, urls);
    EtcdError refusal = config.cluster().strictReconfigCheck() ? strict.addition(membership.get(), added) : null;
    propose(
        caller,
        refusal,
        MembershipChange.add(0, added),
        () ->
            MemberAddResponse.newBuilder()
                .setHeader(headers.at(0))
                .setMember(encoded(added))
                .addAllMembers(members())
                .build(),
        reply);
  }

  /// Removes a member permanently. The member stops when it learns of its removal.
  public void memberRemove(MemberRemoveRequest request, Caller caller, Reply<Encoded> reply) {
    long id = request.getID();
    EtcdError refusal = config.cluster().strictReconfigCheck() ? strict.removal(membership.get(), id) : null;
    propose(
        caller,
        refusal,
        MembershipChange.remove(0, id),
        () -> MemberRemoveResponse.newBuilder().setHeader(headers.at(0)).addAllMembers(members()).build(),
        reply);
  }

  /// Changes a member's peer URLs.
  public void memberUpdate(MemberUpdateRequest request, Caller caller, Reply<Encoded> reply) {
    ClusterMember updated = ClusterMember.voter(request.getID(), List.copyOf(request.getPeerURLsList()));
    propose(
        caller,
        refusalOf(request),
        MembershipChange.update(0, updated),
        () -> MemberUpdateResponse.newBuilder().setHeader(headers.at(0)).addAllMembers(members()).build(),
        reply);
  }

  /// etcd accepts any URL here, and its members crash on a malformed one. It does refuse an unknown ID, so that check
  /// comes first.
  private @Nullable EtcdError refusalOf(MemberUpdateRequest request) {
    if (PeerUrlSyntax.areValid(request.getPeerURLsList())) {
      return null;
    }
    return membership.get().member(request.getID()) == null ? EtcdError.MEMBER_NOT_FOUND : EtcdError.MEMBER_BAD_URLS;
  }

  private void propose(
      Caller caller, @Nullable EtcdError refusal, MembershipChange change, Supplier<MessageLite> answer,
      Reply<Encoded> reply) {
    if (refusal != null) {
      reply.refuse(EtcdException.of(refusal));
      return;
    }
    proposals.reconfigure(
        caller,
        change,
        outcome -> {
          if (outcome.refusal() == null) {
            log.applied(change);
            reply.complete(Encoded.wrap(answer.get().toByteArray()));
          } else {
            reply.refuse(outcome.refusal());
          }
        },
        reply::refuse);
  }

  /// Promotes a learner that has nearly caught up. Only the leader can check that.
  public void memberPromote(MemberPromoteRequest request, Caller caller, Reply<Encoded> reply) {
    long id = request.getID();
    Reply<List<ClusterMember>> promoted =
        Reply.asMessage(
            reply,
            members ->
                MemberPromoteResponse.newBuilder()
                    .setHeader(headers.at(0))
                    .addAllMembers(members.stream().map(ClusterService::encoded).toList())
                    .build());
    if (isKnownOnlyHere(caller)) {
      leader.ask(
          caller, here -> checkPromotion(id, here), PromotionCheck.question(request), ClusterService::isFinal,
          thenPromote(id, promoted));
    } else {
      PeerQuestion<List<ClusterMember>> there = (peer, answer) -> peer.promoteMember(caller, id, answer);
      leader.ask(caller, here -> promoteHere(id, here), there, ClusterService::isFinal, promoted);
    }
  }

  /// The leader sees no certificate, and may not know the issuer of an outside token.
  private static boolean isKnownOnlyHere(Caller caller) {
    return caller.login().outside() != null
        || (caller.token() == null && caller.certificateName() != null && !caller.login().equals(Login.NOBODY));
  }

  private static boolean isFinal(EtcdException why) {
    return why.error() == null
        ? why.text().equals(ReadReplicas.NOT_PROMOTED.text()) || why.text().equals(PromotionCheck.NOT_SERVED.text())
        : why.error() != EtcdError.NOT_LEADER && why.error() != EtcdError.NO_LEADER;
  }

  /// Answers the [PromotionCheck]s of other members.
  public void serve(PeerMethods methods) {
    methods.answer(PromotionCheck.METHOD, (request, reply) -> checkPromotion(request.getID(), reply));
  }

  /// Promotes if this member leads. Any thread.
  public void promoteHere(long id, Reply<List<ClusterMember>> reply) {
    checkPromotion(id, thenPromote(id, reply));
  }

  private Reply<MemberPromoteResponse> thenPromote(long id, Reply<List<ClusterMember>> asked) {
    Reply<List<ClusterMember>> reply = counted(asked);
    return Reply.of(ready -> proposePromotion(id, reply), reply::refuse);
  }

  private void checkPromotion(long id, Reply<MemberPromoteResponse> reply) {
    long deadline = world.clock().nanos() + APPLIED_WAIT_NANOS;
    raftLoop.status(
        status -> {
          if (status.progress().isEmpty()) {
            reply.refuse(EtcdException.of(EtcdError.NOT_LEADER));
            return;
          }
          Runnable check =
              () -> {
                if (world.clock().nanos() - deadline > 0) {
                  reply.refuse(EtcdException.of(EtcdError.TIMEOUT_WAIT_APPLIED_INDEX));
                } else {
                  readReplicas.checkPromotion(id, refusal -> answerCheck(id, refusal, status, reply));
                }
              };
          applyLoop.whenApplied(
              status.commit(), new WaitingTask(Caller.member(applyLoop.loop()), check, reply::refuse));
        });
  }

  private Reply<List<ClusterMember>> counted(Reply<List<ClusterMember>> reply) {
    return Reply.of(
        members -> {
          meters.learnerPromoted();
          reply.complete(members);
        },
        why -> {
          if (why.error() != EtcdError.NOT_LEADER) { // the leader counts a forwarded promotion
            meters.learnerNotPromoted(why.text());
          }
          reply.refuse(why);
        });
  }

  private void answerCheck(
      long id, @Nullable EtcdException asReplica, Status status, Reply<MemberPromoteResponse> reply) {
    if (asReplica != null) {
      reply.refuse(asReplica);
      return;
    }
    MembershipView members = membership.get();
    EtcdError refusal = readiness(id, status);
    if (refusal == null && config.cluster().strictReconfigCheck()) {
      refusal = strict.promotion(members, id);
    }
    if (refusal != null) {
      reply.refuse(EtcdException.of(refusal));
      return;
    }
    reply.complete(MemberPromoteResponse.getDefaultInstance());
  }

  private void proposePromotion(long id, Reply<List<ClusterMember>> reply) {
    MembershipChange change = MembershipChange.promote(0, id);
    proposals.reconfigure(
        Caller.LOCAL,
        change,
        outcome -> {
          if (outcome.refusal() == null) {
            log.applied(change);
            reply.complete(membership.get().members());
          } else {
            reply.refuse(outcome.refusal());
          }
        },
        reply::refuse);
  }

  private @Nullable EtcdError readiness(long id, Status status) {
    Progress.View learner = status.progress().get(id);
    Progress.View leader = status.progress().get(status.id());
    if (learner == null || leader == null) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    if (learner.match() < READY_SHARE * leader.match()) {
      log.learnerNotReady((double) learner.match() / leader.match(), READY_SHARE);
      return EtcdError.LEARNER_NOT_READY;
    }
    return null;
  }

  private List<dev.kvorum.api.etcdserverpb.Member> members() {
    return membership.get().members().stream().map(ClusterService::encoded).toList();
  }

  private static dev.kvorum.api.etcdserverpb.Member encoded(ClusterMember member) {
    return dev.kvorum.api.etcdserverpb.Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrlsOrNone())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.isLearner())
        .build();
  }
}
