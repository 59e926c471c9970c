package dev.kvorum.healing.start;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.JoinResponse;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Invariant;
import dev.kvorum.healing.join.Answers;
import dev.kvorum.healing.join.EntryRules;
import dev.kvorum.healing.join.EntryRules.Decision;
import dev.kvorum.healing.join.EntryRules.MayFound;
import dev.kvorum.healing.join.JoinService;
import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.Statuses;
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
final class WaitingForPeers implements Step {
  /// In election timeouts. A demoted voter that is not replaced by then votes again, because the others may need it.
  private static final int DEMOTION_WAIT = 10;

  private final Attempt attempt;
  private final MemberConfig config;
  private final Clock clock;
  private final StartupPeers peers;
  private final SetAside setAside;
  private final MemberDirectory directory;
  private final OldData oldData;
  /// The cluster to which the old data belongs, or its successor. 0 if there is none.
  private long ownClusterId;
  private long id;
  /// Whether data may be left on this member, or on one that is not listed.
  private boolean knowsOfData;
  private boolean knowsOfCluster;
  private @Nullable Obstacle restoreObstacle;
  private List<ClusterMember> emptyMembers = List.of();
  private long emptySinceNanos;

  WaitingForPeers(Attempt attempt, OldData oldData) throws IOException {
    this.attempt = attempt;
    this.config = attempt.config();
    this.clock = attempt.world().clock();
    this.peers = attempt.peers();
    this.setAside = new SetAside(attempt.world(), config);
    this.directory = attempt.directory();
    this.oldData = oldData;
    Roles roles = attempt.roles();
    long usedClusterId = oldData.exists() ? new OwnData(attempt.world().disk(), config).usedClusterId() : 0;
    boolean hasSuccessor = oldData.kind() == OldData.Kind.SUPERSEDED || roles.isReplaced(usedClusterId);
    this.ownClusterId = hasSuccessor ? roles.lineage().getClusterId() : usedClusterId;
    this.knowsOfData = oldData.exists() || setAside.count() > 0 || roles.lineage().getPlanId() != 0;
    this.knowsOfCluster = !config.healing().mayFound();
    this.id = !oldData.exists() && directory.read() instanceof State.Empty empty ? empty.offeredId() : 0;
  }

  @Override
  public StartState state() {
    return StartState.WAITING_FOR_PEERS;
  }

  @Override
  public Step run() throws IOException {
    Answers answers = ask();
    if (attempt.succession().followPeers()) {
      return attempt.reopen();
    }
    EntryRules rules = rules(answers);
    Step next = act(rules.decide(), rules.answers());
    boolean isLate = peers.waitedNanos() >= DEMOTION_WAIT * config.raft().electionNanos();
    return oldData.kind() == OldData.Kind.DEMOTED && next.state() == state() && isLate ? attempt.reopen() : next;
  }

  private Answers ask() throws IOException {
    if (id == 0) {
      drawId();
    }
    MayFound offered = mayFound();
    MemberStatus.Builder status =
        Statuses.of(config, state())
            .setMemberId(id)
            .setIsDamaged(oldData.exists())
            .setFoundingHash(offered == MayFound.NONE ? 0 : EntryRules.foundingHash(config, offered))
            .setOnlyRestores(offered == MayFound.RESTORED);
    peers.announce(restoreObstacle == null ? status : status.setRestoreObstacle(restoreObstacle));
    restoreObstacle = null;
    return peers.askAll(other -> false, other -> false);
  }

  private EntryRules rules(Answers answers) throws IOException {
    // The member holds no lock. An operator or another process may have put good data in its place.
    if (!oldData.isIn(directory.read())) {
      throw new StartupException("the data directory has changed while the member waited; start the member again");
    }
    if (oldData.kind() == OldData.Kind.DAMAGED) { // a plan does not list a member between its removal and its addition
      answers.statuses().map(MemberStatus::getLineage)
          .filter(lineage -> lineage.getAncestorIdsList().contains(ownClusterId))
          .findFirst()
          .ifPresent(successor -> ownClusterId = successor.getClusterId());
    }
    knowsOfData |= peers.knowsUnlistedMember();
    knowsOfCluster |= answers.find(a -> a.isEtcd() || a.status().getIsReady()) != null;
    MayFound allowed = mayFound(); // the answers can have reduced it
    List<ClusterMember> empty = EntryRules.emptyMembers(config, id, allowed, answers);
    if (peers.mayHaveMissedCall() || !empty.equals(emptyMembers)) {
      emptyMembers = empty;
      emptySinceNanos = clock.nanos();
    }
    return new EntryRules(config, id, ownClusterId, allowed, answers, clock.nanos() - emptySinceNanos);
  }

  private MayFound mayFound() {
    if (knowsOfData || config.cluster().isReadReplica()) {
      return MayFound.NONE;
    } else if (attempt.restoration().isOn()) {
      return knowsOfCluster ? MayFound.RESTORED : MayFound.RESTORED_OR_EMPTY;
    }
    return knowsOfCluster ? MayFound.NONE : MayFound.EMPTY;
  }

  private void drawId() throws IOException {
    id = attempt.world().random().nextLong(1, Long.MAX_VALUE);
    if (!oldData.exists()) {
      directory.offeredId().write(id); // a founder may count on it from now on
    }
  }

  private Step act(Decision decision, Answers answers) throws IOException {
    return switch (decision) {
      case Decision.Enter(Origin.Addition added) -> new Joining(attempt, oldData, added);
      case Decision.Enter(Origin.Founder founder) -> {
        Invariant.check(!oldData.exists(), "a member with old data founds no cluster");
        yield new Founding.Empty(attempt, founder);
      }
      case Decision.Restore(Decision withoutBackup) -> restore(withoutBackup, answers);
      case Decision.Wait wait -> new Pause(attempt, wait.obstacle(), this);
      case Decision.DrawNewId() -> {
        id = 0;
        yield this;
      }
      case Decision.AskLeader(List<String> urls) -> new Pause(attempt, askToBeAdded(urls), this);
      case Decision.LookForAddedId(boolean isLeaderless, Obstacle otherwise) -> {
        Origin.Addition added = oldData.exists() ? null : addedByOperator(answers, isLeaderless);
        Obstacle obstacle = added == null ? otherwise : EntryRules.limitObstacle(config, added, answers);
        yield added != null && obstacle == null
            ? new Joining(attempt, oldData, added)
            : new Pause(attempt, obstacle, this);
      }
    };
  }

  private Step restore(Decision withoutBackup, Answers answers) throws IOException {
    return switch (attempt.restoration().prepare()) {
      case Offer.Nothing() -> act(withoutBackup, answers);
      case Offer.Written() -> this;
      case Offer.Ready ready -> new Founding.Restored(attempt, ready, id);
      case Offer.Wait(String why, String next) -> {
        restoreObstacle = Obstacles.of(why, next);
        yield new Pause(attempt, restoreObstacle, this);
      }
    };
  }

  /// The next round finds the result in the leader's member list.
  ///
  /// @return null if nothing is in the way
  private @Nullable Obstacle askToBeAdded(List<String> leaderUrls) throws IOException {
    Obstacle own = oldData.kind() == OldData.Kind.DAMAGED ? setAside.obstacle() : null;
    if (own != null) {
      return own;
    }
    long freeBytes = oldData.exists() ? setAside.freeBytes() : Long.MAX_VALUE;
    JoinRequest request =
        JoinService.request(config, JoinRequest.Kind.ADD, id, freeBytes).toBuilder()
            .setIsDemoted(attempt.roles().isDemoted())
            .build();
    JoinResponse response = peers.ask(leaderUrls, JoinService.JOIN.question(request));
    if (response == null) {
      return Obstacles.temporary("the leader has not answered the request to join");
    }
    return response.hasObstacle() ? response.getObstacle() : null;
  }

  /// Every running member must have the entry, unless it [abstains][EntryRules#abstains], or is a read replica that the
  /// voters do not list. A read replica that has applied less does not count either: its list can show an earlier
  /// member at this URL, and without a leader it never learns better.
  private Origin.@Nullable Addition addedByOperator(Answers answers, boolean isLeaderless) throws IOException {
    Origin.Addition added = null;
    long listedAtIndex = 0;
    Comparator<Answers.Answer> replicasLast = Comparator.comparing(answer -> answer.status().getIsReadReplica());
    for (Answers.Answer answer : answers.others().stream().sorted(replicasLast).toList()) {
      boolean isReadReplica = answer.status().getIsReadReplica();
      long appliedIndex = answer.status().getAppliedIndex();
      if (added != null && isReadReplica && (appliedIndex < listedAtIndex || !answer.isOf(added.cluster().members()))) {
        continue;
      }
      if (answer.isEtcd() || answer.status().getPhase() == MemberStatus.Phase.RUNNING) {
        RemoteCluster cluster = peers.ask(answer.urls(), (peer, reply) -> peer.members(Caller.LOCAL, reply));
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
        listedAtIndex = appliedIndex;
      }
    }
    return added;
  }
}
