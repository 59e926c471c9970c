package dev.kvorum.healing.join;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.JoinResponse;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.Invariant;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.healing.join.JoinRules.Decision;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipChange;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The leader's side of joining. It works on one request at a time, and the caller polls for the result, because the
/// comparison of a large store takes minutes. Owned by the apply loop.
public final class JoinService {
  public static final PeerMethod<JoinRequest, JoinResponse> JOIN =
      new PeerMethod<>("join", JoinRequest.parser(), JoinResponse.parser());

  private final MemberView local;
  private final MemberActions actions;
  private final HealthReader health;
  private final AgreementCheck agreement;
  private final StalledJoiners stalled;
  private final Map<RequestKey, JoinResponse> results = new HashMap<>();

  private @Nullable JoinRequest current;

  /// The request of a voter that has found a read replica's request at work. It is the next one.
  private @Nullable JoinRequest waitingVoter;

  private record RequestKey(JoinRequest.Kind kind, long memberId) {
    RequestKey(JoinRequest request) {
      this(request.getKind(), request.getMemberId());
    }
  }

  public JoinService(MemberView local, MemberActions actions, HealthReader health, Roles roles) {
    this.local = local;
    this.actions = actions;
    this.health = health;
    this.agreement = new AgreementCheck(local);
    this.stalled = new StalledJoiners(local, roles);
  }

  public static JoinRequest request(MemberConfig config, JoinRequest.Kind kind, long memberId, long freeBytes) {
    return JoinRequest.newBuilder()
        .setKind(kind)
        .setMemberId(memberId)
        .setName(config.name())
        .addAllPeerUrls(config.advertised().peer().stream().sorted().toList())
        .setTokenHash(config.cluster().tokenHash())
        .setFreeBytes(freeBytes)
        .setIsReadReplica(config.cluster().isReadReplica() && kind != JoinRequest.Kind.PROMOTE)
        .setLearnersMax(config.cluster().learnersMax())
        .build();
  }

  public void start() {
    local.answer(
        JOIN,
        (request, reply) -> {
          if (!isValid(request)) {
            reply.refuse(EtcdException.of(GrpcCode.INVALID_ARGUMENT, "invalid request to join"));
          } else {
            local.loop().execute(() -> reply.complete(poll(request)));
          }
        });
  }

  private static boolean isValid(JoinRequest request) {
    return request.getKind() != JoinRequest.Kind.UNRECOGNIZED
        && request.getMemberId() != 0
        && PeerUrlSyntax.areValid(request.getPeerUrlsList());
  }

  private JoinResponse poll(JoinRequest request) {
    JoinResponse result = results.remove(new RequestKey(request));
    if (result != null) {
      return result;
    }
    if (current == null) {
      begin(request);
    } else if (current.getIsReadReplica() && !request.getIsReadReplica()) {
      waitingVoter = request;
    }
    return JoinResponse.getDefaultInstance();
  }

  private void begin(JoinRequest request) {
    current = request;
    Runnable confirmed = () -> local.loop().execute(() -> health.refresh(now -> judge(rules(now, request))));
    local.afterReadIndex(confirmed, this::failed);
  }

  private JoinRules rules(ClusterHealth now, JoinRequest request) {
    return new JoinRules(local.config(), now, local.state().backendSize().bytes(), request, stalled.find(now));
  }

  /// A decision that needs equal hashes is made again after the comparison, which takes time. A read replica needs no
  /// comparison, because its copy of the data never counts.
  private void judge(JoinRules first) {
    Decision decision = first.decide();
    if (decision instanceof Decision.Refuse || decision instanceof Decision.Done) {
      act(first);
    } else if (first.request().getIsReadReplica() || decision instanceof Decision.RemoveStalled) {
      actIfUnchanged(first, health.now());
    } else {
      agreement.run(first, () -> health.refresh(now -> actIfUnchanged(first, now)), this::refuse);
    }
  }

  private void actIfUnchanged(JoinRules first, ClusterHealth now) {
    if (local.raft().leader() && first.health().membership().equals(now.membership())) {
      act(rules(now, first.request()));
    } else {
      refuse(Obstacles.temporary("the leader or the members have changed"));
    }
  }

  private void act(JoinRules rules) {
    switch (rules.decide()) {
      case Decision.Refuse(Obstacle obstacle) -> refuse(obstacle);
      case Decision.Done() -> grant();
      case Decision.Confirm() -> grant();
      case Decision.AddLearner addition -> replace(addition.replaced(), rules.request());
      case Decision.RemoveStalled(ClusterMember learner) -> removeStalled(learner);
      case Decision.Promote(ClusterMember learner) -> promote(learner);
    }
  }

  private void replace(@Nullable ClusterMember old, JoinRequest request) {
    ClusterMember learner = ClusterMember.learner(request.getMemberId(), request.getPeerUrlsList());
    Runnable add = () -> change(MembershipChange.add(0, learner), this::grant);
    if (!request.getIsReadReplica()) {
      stalled.added(learner.id());
    }
    if (old == null) {
      add.run();
      return;
    }
    ClusterHealth now = health.now();
    Invariant.check(
        now.membership().isQuorum(id -> id != old.id() && now.isHealthy(id)),
        "a member is removed only if the other healthy voters are a majority");
    change(
        MembershipChange.remove(0, old.id()),
        () -> {
          local.healingLog().report(
              HealingStep.MEMBER_REMOVED,
              old.describe() + (request.getIsDemoted() ? " is to be a read replica" : " has no usable data")
                  + ", and asks to join again",
              "it is added as learner " + MemberIds.toHex(learner.id()));
          // Raft drops a change while it has not heard that the last one is applied.
          local.loop().schedule(local.config().raft().tickNanos(), add);
        });
  }

  /// The caller then asks again.
  private void removeStalled(ClusterMember learner) {
    change(
        MembershipChange.remove(0, learner.id()),
        () -> {
          local.healingLog().report(
              HealingStep.MEMBER_REMOVED,
              learner.describe() + " has stopped answering while it joined, and another member waits",
              "it joins again under a new ID when it returns");
          finish(JoinResponse.getDefaultInstance());
        });
  }

  private void promote(ClusterMember learner) {
    change(
        MembershipChange.promote(0, learner.id()),
        () -> {
          local.meters().learnerPromoted();
          local.healingLog().report(
              HealingStep.PROMOTED,
              learner.describe() + " has caught up, and holds the same keys as the voters",
              "it votes from now on");
          grant();
        });
  }

  private void change(MembershipChange change, Runnable applied) {
    actions.changeMembers(change, () -> local.loop().execute(applied), this::failed);
  }

  /// Any thread.
  private void failed(EtcdException why) {
    local.loop().execute(() -> refuse(Obstacles.temporary(why.text())));
  }

  private void grant() {
    finish(JoinResponse.newBuilder().setIsGranted(true).build());
  }

  private void refuse(Obstacle obstacle) {
    finish(JoinResponse.newBuilder().setObstacle(obstacle).build());
  }

  private void finish(JoinResponse result) {
    RequestKey key = new RequestKey(Objects.requireNonNull(current));
    current = null;
    results.put(key, result);
    local.loop().schedule(local.config().requestTimeoutNanos(), () -> results.remove(key, result));
    JoinRequest next = waitingVoter;
    waitingVoter = null;
    if (next != null) {
      begin(next);
    }
  }
}
