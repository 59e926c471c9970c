package dev.kvorum.member.cluster;

import dev.kvorum.api.EtcdError;
import dev.kvorum.env.Clock;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// `--strict-reconfig-check`: refuses to propose a membership change that would leave no working quorum, because such a
/// change cannot be undone.
///
/// A *started* member has published its name. A *connected* member has been reachable for five seconds.
final class StrictReconfig {
  private static final long HEALTHY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Clock clock;
  private final long self;
  private final PeerLinks links;
  private final ReconfigLog log;

  StrictReconfig(Clock clock, long self, PeerLinks links) {
    this.clock = clock;
    this.self = self;
    this.links = links;
    this.log = new ReconfigLog(self);
  }

  /// @return the error for adding `added`; null when it is allowed
  @Nullable EtcdError addition(MembershipView view, ClusterMember added) {
    List<ClusterMember> voters = view.voters();
    long started = voters.stream().filter(ClusterMember::isStarted).count();
    int votersAfter = voters.size() + 1;
    // a cluster must be able to grow from one member to two
    boolean second = started == 1 && votersAfter == 2;
    if (!added.isLearner() && !second && started < quorum(votersAfter)) {
      log.tooFewStartedToAdd(added);
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    if (voters.size() > 1 && connected(voters) < quorum(votersAfter)) {
      log.tooFewConnectedToAdd(added);
      return EtcdError.UNHEALTHY;
    }
    return null;
  }

  /// @return the error for removing `id`; null when it is allowed
  @Nullable EtcdError removal(MembershipView view, long id) {
    ClusterMember leaving = view.member(id);
    if (leaving == null || leaving.isLearner()) {
      return null; // the apply reports an unknown member
    }
    List<ClusterMember> voters = view.voters();
    long started = voters.stream().filter(member -> member.id() != id && member.isStarted()).count();
    if (started < quorum(voters.size() - 1)) {
      log.tooFewStartedToRemove(id);
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    if (id != self && links.activeSinceNanos(id) == PeerLinks.INACTIVE) {
      return null; // removing an unreachable member cannot cost the quorum
    }
    long connected = connected(voters);
    if (connected - 1 < quorum(voters.size() - 1)) {
      log.tooFewConnectedToRemove(id, connected);
      return EtcdError.UNHEALTHY;
    }
    return null;
  }

  /// @return the error for promoting learner `id`; null when it is allowed
  @Nullable EtcdError promotion(MembershipView view, long id) {
    List<ClusterMember> voters = view.voters();
    ClusterMember learner = view.member(id);
    long started = voters.stream().filter(ClusterMember::isStarted).count();
    if (learner != null && learner.isStarted()) {
      started++;
    }
    if (started < quorum(voters.size() + 1)) {
      log.tooFewStartedToPromote(id);
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    return null;
  }

  private static int quorum(int voters) {
    return voters / 2 + 1;
  }

  private long connected(List<ClusterMember> voters) {
    long now = clock.nanos();
    return voters.stream().filter(member -> member.id() == self || isHealthy(member.id(), now)).count();
  }

  private boolean isHealthy(long id, long nowNanos) {
    long since = links.activeSinceNanos(id);
    return since != PeerLinks.INACTIVE && nowNanos - since >= HEALTHY_NANOS;
  }
}
