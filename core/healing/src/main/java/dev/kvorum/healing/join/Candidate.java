package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.JoinResponse;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.EntryRules.Decision;
import dev.kvorum.healing.join.EntryRules.MayFound;
import dev.kvorum.healing.join.StartHooks.StartAgainException;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.MemberDirectory.State;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.RestoreSource.Offer;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A starting member without usable data. It asks the others and follows the [EntryRules] until it has a place in a
/// cluster.
final class Candidate {
  /// In election timeouts.
  private static final int DEMOTION_WAIT = 10;

  private final World world;
  private final MemberConfig config;
  private final StartupPeers peers;
  private final SetAside setAside;
  private final MemberDirectory directory;
  private final Restoration restoration;
  private final Roles roles;
  private final OldData oldData;
  private final long ownClusterId;
  private long id;
  /// Whether data may be left on this member, or on one that is not listed.
  private boolean knowsOfData;
  private boolean knowsOfCluster;
  private @Nullable Obstacle restoreObstacle;
  private List<ClusterMember> emptyMembers = List.of();
  private long emptySinceNanos;

  /// What the data directory holds until a leader has added the member.
  enum OldData {
    NONE,
    DAMAGED,
    /// Of a cluster that a successor has replaced.
    SUPERSEDED,
    /// Of a voter that is to be a read replica.
    DEMOTED
  }

  Candidate(World world, MemberConfig config, StartupPeers peers, Restoration restoration, Roles roles, OldData oldData)
      throws IOException {
    this.world = world;
    this.config = config;
    this.peers = peers;
    this.setAside = new SetAside(world, config);
    this.directory = new MemberDirectory(world.disk(), config);
    this.restoration = restoration;
    this.roles = roles;
    this.oldData = oldData;
    long usedClusterId = hasData() ? new OwnData(world.disk(), config).usedClusterId() : 0;
    boolean hasSuccessor = oldData == OldData.SUPERSEDED || roles.isReplaced(usedClusterId);
    this.ownClusterId = hasSuccessor ? roles.lineage().getClusterId() : usedClusterId;
    this.knowsOfData = hasData() || setAside.count() > 0 || roles.lineage().getPlanId() != 0;
    this.knowsOfCluster = !config.healing().mayFound();
    this.id = !hasData() && directory.read() instanceof State.Empty empty ? empty.candidateId() : 0;
  }

  private boolean hasData() {
    return oldData != OldData.NONE;
  }

  /// Blocks for as long as it takes.
  ///
  /// @throws StartAgainException if a demoted voter is not replaced soon, because the others may need its vote
  Origin awaitOrigin() throws IOException {
    Origin origin = null;
    while (origin == null) {
      EntryRules rules = observe();
      origin = act(rules.decide(), rules.answers());
      if (origin == null && oldData == OldData.DEMOTED
          && peers.waitedNanos() >= DEMOTION_WAIT * config.raft().electionNanos()) {
        throw new StartAgainException();
      }
    }
    restoration.discardDraft();
    return origin;
  }

  private EntryRules observe() throws IOException {
    if (id == 0) {
      drawId();
    }
    MayFound offered = mayFound();
    MemberStatus.Builder status =
        Statuses.of(config, MemberStatus.Phase.CANDIDATE)
            .setMemberId(id)
            .setIsDamaged(hasData())
            .setFoundingHash(offered == MayFound.NONE ? 0 : EntryRules.foundingHash(config, offered))
            .setOnlyRestores(offered == MayFound.RESTORED);
    peers.announce(restoreObstacle == null ? status : status.setRestoreObstacle(restoreObstacle));
    restoreObstacle = null;
    Answers answers = peers.askAll(other -> false, other -> false);
    // A candidate holds no lock. An operator or another process may have put good data in its place.
    if (!isUnchanged(directory.read())) {
      throw new StartupException("the data directory has changed while the member waited; start the member again");
    }
    knowsOfData |= peers.knowsUnlistedMember();
    knowsOfCluster |= answers.find(a -> a.isEtcd() || a.status().getIsReady()) != null;
    MayFound allowed = mayFound(); // the answers can have reduced it
    List<ClusterMember> empty = EntryRules.emptyMembers(config, id, allowed, answers);
    if (peers.mayHaveMissedCall() || !empty.equals(emptyMembers)) {
      emptyMembers = empty;
      emptySinceNanos = world.clock().nanos();
    }
    return new EntryRules(config, id, ownClusterId, allowed, answers, world.clock().nanos() - emptySinceNanos);
  }

  private boolean isUnchanged(State state) {
    return switch (oldData) {
      case NONE -> state instanceof State.Empty;
      case DAMAGED -> state instanceof State.Damaged;
      case SUPERSEDED, DEMOTED -> !(state instanceof State.Empty || state instanceof State.Damaged);
    };
  }

  private MayFound mayFound() {
    if (knowsOfData || config.cluster().isReadReplica()) {
      return MayFound.NONE;
    } else if (restoration.isOn()) {
      return knowsOfCluster ? MayFound.RESTORED : MayFound.RESTORED_OR_EMPTY;
    }
    return knowsOfCluster ? MayFound.NONE : MayFound.EMPTY;
  }

  private void drawId() throws IOException {
    id = world.random().nextLong(1, Long.MAX_VALUE);
    if (!hasData()) {
      directory.candidateId().write(id); // a founder may count on it from now on
    }
  }

  /// @return null if another round is needed
  private @Nullable Origin act(Decision decision, Answers answers) throws IOException {
    switch (decision) {
      case Decision.Enter(Origin origin) -> {
        return origin;
      }
      case Decision.Restore(Decision withoutBackup) -> {
        return restore(withoutBackup, answers);
      }
      case Decision.Wait wait -> peers.waitBecause(wait.obstacle());
      case Decision.DrawNewId() -> id = 0;
      case Decision.AskLeader(List<String> urls) -> peers.waitBecause(askToBeAdded(urls));
      case Decision.LookForAddedId(boolean isLeaderless, Obstacle otherwise) -> {
        Origin.Addition added = hasData() ? null : addedByOperator(answers, isLeaderless);
        Obstacle obstacle = added == null ? otherwise : EntryRules.limitObstacle(config, added, answers);
        if (obstacle == null) {
          return added;
        }
        peers.waitBecause(obstacle);
      }
    }
    return null;
  }

  private @Nullable Origin restore(Decision withoutBackup, Answers answers) throws IOException {
    return switch (restoration.prepare()) {
      case Offer.Nothing() -> act(withoutBackup, answers);
      case Offer.Written() -> null;
      case Offer.Ready ready -> restoration.install(ready, id);
      case Offer.Wait(String why, String next) -> {
        restoreObstacle = Obstacles.of(why, next);
        yield act(new Decision.Wait(restoreObstacle), answers);
      }
    };
  }

  /// The next round finds the result in the leader's member list.
  ///
  /// @return null if nothing is in the way
  private @Nullable Obstacle askToBeAdded(List<String> leaderUrls) throws IOException {
    Obstacle own = oldData == OldData.DAMAGED ? setAside.obstacle() : null;
    if (own != null) {
      return own;
    }
    long freeBytes = hasData() ? setAside.freeBytes() : Long.MAX_VALUE;
    JoinRequest request =
        JoinService.request(config, JoinRequest.Kind.ADD, id, freeBytes).toBuilder().setIsDemoted(roles.isDemoted())
            .build();
    JoinResponse response = peers.ask(leaderUrls, JoinService.JOIN.question(request));
    if (response == null) {
      return Obstacles.temporary("the leader has not answered the request to join");
    }
    return response.hasObstacle() ? response.getObstacle() : null;
  }

  /// Every running member must have the entry, unless it [abstains][EntryRules#abstains], or is a read replica that the
  /// voters do not list.
  private Origin.@Nullable Addition addedByOperator(Answers answers, boolean isLeaderless) throws IOException {
    Origin.Addition added = null;
    Comparator<Answers.Answer> replicasLast = Comparator.comparing(answer -> answer.status().getIsReadReplica());
    for (Answers.Answer answer : answers.others().stream().sorted(replicasLast).toList()) {
      if (added != null && answer.status().getIsReadReplica() && !answer.isOf(added.cluster().members())) {
        continue;
      }
      if (answer.isEtcd() || answer.status().getPhase() == MemberStatus.Phase.RUNNING) {
        RemoteCluster cluster = peers.ask(answer.urls(), (peer, reply) -> peer.members(Caller.LOCAL, reply));
        boolean isReadReplica = answer.status().getIsReadReplica();
        long source = answer.status().getMemberId();
        if (cluster == null
            ? isReadReplica
            : (isLeaderless || isReadReplica) && EntryRules.abstains(config, cluster, source)) {
          continue;
        }
        added = cluster == null ? null : EntryRules.addedByOperator(config, cluster, isLeaderless);
        if (added == null) {
          return null;
        }
      }
    }
    return added;
  }
}
