package dev.kvorum.member.healing.join;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.JoinResponse;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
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
  static final PeerMethod<JoinRequest, JoinResponse> JOIN =
      new PeerMethod<>("join", JoinRequest.parser(), JoinResponse.parser());

  private final MemberParts parts;
  private final Survey survey;
  private final Agreement agreement;
  private final Map<RequestKey, JoinResponse> results = new HashMap<>();

  private @Nullable JoinRequest current;

  private record RequestKey(JoinRequest.Kind kind, long memberId) {
    RequestKey(JoinRequest request) {
      this(request.getKind(), request.getMemberId());
    }
  }

  public JoinService(MemberParts parts, Survey survey) {
    this.parts = parts;
    this.survey = survey;
    this.agreement = new Agreement(parts, survey);
  }

  static JoinRequest request(MemberConfig config, JoinRequest.Kind kind, long memberId, long freeBytes) {
    return JoinRequest.newBuilder()
        .setKind(kind)
        .setMemberId(memberId)
        .setName(config.name())
        .addAllPeerUrls(config.advertised().peer().stream().sorted().toList())
        .setTokenHash(Statuses.tokenHash(config))
        .setFreeBytes(freeBytes)
        .build();
  }

  public void start() {
    parts.methods().answer(
        JOIN,
        (request, reply) -> {
          if (!isValid(request)) {
            reply.refuse(EtcdException.of(GrpcCode.INVALID_ARGUMENT, "invalid request to join"));
          } else {
            parts.loop().execute(() -> reply.complete(poll(request)));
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
      current = request;
      Runnable confirmed = () -> parts.loop().execute(() -> survey.refresh(() -> judge(request)));
      parts.raftLoop().readIndex().await(parts.loop(), confirmed, this::failed);
    }
    return JoinResponse.getDefaultInstance();
  }

  private void judge(JoinRequest request) {
    JoinRules rules = new JoinRules(parts, survey, parts.state().membership(), request);
    ClusterMember known = rules.view().member(request.getMemberId());
    Obstacle obstacle = rules.obstacle();
    if (known != null && (rules.isPromotion() ? !known.isLearner() : request.getKind() == JoinRequest.Kind.ADD)) {
      grant(); // a repeated request
    } else if (obstacle != null) {
      refuse(obstacle);
    } else if (rules.isPromotion() && (known == null || !rules.healthy().contains(known))) {
      refuse(Obstacles.temporary("the leader does not see this member as a healthy learner"));
    } else {
      agreement.check(rules.healthy(), rules.quorum(), () -> survey.refresh(() -> act(rules)), this::refuse);
    }
  }

  /// The rules are checked again, because the comparison has taken time.
  private void act(JoinRules rules) {
    Obstacle obstacle = rules.obstacle();
    if (obstacle != null) {
      refuse(obstacle);
    } else if (!parts.raftLoop().status().leader() || !rules.view().equals(parts.state().membership())) {
      refuse(Obstacles.temporary("the leader or the members have changed"));
    } else if (rules.isPromotion()) {
      promote(Objects.requireNonNull(rules.atCallersUrl()));
    } else if (rules.request().getKind() == JoinRequest.Kind.ADD) {
      replace(rules.atCallersUrl(), rules.request());
    } else {
      grant();
    }
  }

  private void replace(@Nullable ClusterMember old, JoinRequest request) {
    ClusterMember learner = ClusterMember.learner(request.getMemberId(), request.getPeerUrlsList());
    Runnable add = () -> change(MembershipChange.add(0, learner), this::grant);
    if (old == null) {
      add.run();
      return;
    }
    change(
        MembershipChange.remove(0, old.id()),
        () -> {
          parts.log().report(
              HealingStep.MEMBER_REMOVED,
              Survey.describe(old) + " has no usable data, and asks to join again",
              "it is added as learner " + MemberIds.toHex(learner.id()));
          // Raft drops a change while it has not heard that the last one is applied.
          parts.loop().schedule(parts.config().raft().tickNanos(), add);
        });
  }

  private void promote(ClusterMember learner) {
    if (!survey.isHealthy(learner.id())) {
      refuse(Obstacles.temporary("the learner is no longer healthy"));
      return;
    }
    change(
        MembershipChange.promote(0, learner.id()),
        () -> {
          parts.meters().learnerPromoted();
          parts.log().report(
              HealingStep.PROMOTED,
              Survey.describe(learner) + " has caught up, and holds the same keys as the voters",
              "it votes from now on");
          grant();
        });
  }

  private void change(MembershipChange change, Runnable applied) {
    parts.proposals().reconfigure(
        change,
        outcome -> {
          if (outcome.refusal() == null) {
            parts.loop().execute(applied);
          } else {
            failed(outcome.refusal());
          }
        },
        this::failed);
  }

  /// Any thread.
  private void failed(EtcdException why) {
    parts.loop().execute(() -> refuse(Obstacles.temporary(why.text())));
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
    parts.loop().schedule(parts.config().requestTimeoutNanos(), () -> results.remove(key, result));
  }
}
