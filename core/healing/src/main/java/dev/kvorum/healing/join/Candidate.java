package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.JoinResponse;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.EntryRules.Decision;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.MemberDirectory.State;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A starting member without usable data. It asks the others and follows the [EntryRules] until it has a place in a
/// cluster.
final class Candidate {
  private final World world;
  private final MemberConfig config;
  private final StartupPeers peers;
  private final SetAside setAside;
  private final MemberDirectory directory;
  private final boolean isDamaged;
  private final long ownClusterId;
  private long id;
  private boolean mayFound;
  private List<ClusterMember> emptyMembers = List.of();
  private long emptySinceNanos;

  Candidate(World world, MemberConfig config, StartupPeers peers, boolean isDamaged) throws IOException {
    this.world = world;
    this.config = config;
    this.peers = peers;
    this.setAside = new SetAside(world, config);
    this.directory = new MemberDirectory(world.disk(), config);
    this.isDamaged = isDamaged;
    this.ownClusterId = isDamaged ? new OwnData(world.disk(), config).usedClusterId() : 0;
    this.mayFound = config.healing().mayFound() && !isDamaged && setAside.count() == 0;
    this.id = !isDamaged && directory.read() instanceof State.Empty empty ? empty.candidateId() : 0;
  }

  /// Blocks for as long as it takes.
  Origin awaitOrigin() throws IOException {
    Origin origin = null;
    while (origin == null) {
      origin = act(observe());
    }
    return origin;
  }

  private EntryRules observe() throws IOException {
    if (id == 0) {
      drawId();
    }
    peers.announce(
        Statuses.of(config, MemberStatus.Phase.CANDIDATE)
            .setMemberId(id)
            .setIsDamaged(isDamaged)
            .setFoundingHash(mayFound ? EntryRules.foundingHash(config) : 0));
    Answers answers = peers.askAll(status -> false);
    // A candidate holds no lock. An operator or another process may have put good data in its place.
    State state = directory.read();
    if (!(isDamaged ? state instanceof State.Damaged : state instanceof State.Empty)) {
      throw new StartupException("the data directory has changed while the member waited; start the member again");
    }
    mayFound &= !peers.knowsUnlistedMember() && answers.find(a -> a.isEtcd() || a.status().getIsReady()) == null;
    List<ClusterMember> empty = EntryRules.emptyMembers(config, id, answers);
    if (!empty.equals(emptyMembers)) {
      emptyMembers = empty;
      emptySinceNanos = world.clock().nanos();
    }
    return new EntryRules(config, id, ownClusterId, mayFound, answers, world.clock().nanos() - emptySinceNanos);
  }

  private void drawId() throws IOException {
    id = world.random().nextLong(1, Long.MAX_VALUE);
    if (!isDamaged) {
      directory.candidateId().write(id); // a founder may count on it from now on
    }
  }

  /// @return null if another round is needed
  private @Nullable Origin act(EntryRules rules) throws IOException {
    switch (rules.decide()) {
      case Decision.Enter(Origin origin) -> {
        return origin;
      }
      case Decision.Wait wait -> peers.waitBecause(wait.obstacle());
      case Decision.DrawNewId() -> id = 0;
      case Decision.AskLeader(List<String> urls) -> peers.waitBecause(askToBeAdded(urls));
      case Decision.LookForAddedId(boolean isLeaderless, Obstacle otherwise) -> {
        Origin added = isDamaged ? null : addedByOperator(rules.answers(), isLeaderless);
        if (added != null) {
          return added;
        }
        peers.waitBecause(otherwise);
      }
    }
    return null;
  }

  /// The next round finds the result in the leader's member list.
  ///
  /// @return null if nothing is in the way
  private @Nullable Obstacle askToBeAdded(List<String> leaderUrls) throws IOException {
    Obstacle own = isDamaged ? setAside.obstacle() : null;
    if (own != null) {
      return own;
    }
    long freeBytes = isDamaged ? setAside.freeBytes() : Long.MAX_VALUE;
    JoinRequest request = JoinService.request(config, JoinRequest.Kind.ADD, id, freeBytes);
    JoinResponse response = peers.ask(leaderUrls, JoinService.JOIN.question(request));
    if (response == null) {
      return Obstacles.temporary("the leader has not answered the request to join");
    }
    return response.hasObstacle() ? response.getObstacle() : null;
  }

  /// Every running member must have the entry.
  private @Nullable Origin addedByOperator(Answers answers, boolean isLeaderless) throws IOException {
    Origin added = null;
    for (Answers.Answer answer : answers.others()) {
      if (answer.isEtcd() || answer.status().getPhase() == MemberStatus.Phase.RUNNING) {
        RemoteCluster cluster = peers.ask(answer.urls(), (peer, reply) -> peer.members(Caller.LOCAL, reply));
        added = cluster == null ? null : EntryRules.addedByOperator(config, cluster, isLeaderless);
        if (added == null) {
          return null;
        }
      }
    }
    return added;
  }
}
