package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.JoinResponse;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.Disk;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.DamageMarker;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A starting member without usable data. It asks the others until it has a place in a cluster.
final class Candidate {
  private final World world;
  private final MemberConfig config;
  private final StartupPeers peers;
  private final SetAside setAside;
  private final FoundingRule founding;
  private final OwnData data;
  private final boolean isDamaged;
  /// The cluster that the damaged data belongs to, or 0.
  private final long ownClusterId;

  private long id;
  private boolean mayFound;

  Candidate(World world, MemberConfig config, StartupPeers peers, boolean isDamaged) throws IOException {
    this.world = world;
    this.config = config;
    this.peers = peers;
    this.setAside = new SetAside(world, config);
    this.founding = new FoundingRule(config, world.clock());
    this.data = new OwnData(world.disk(), config);
    this.isDamaged = isDamaged;
    this.ownClusterId = isDamaged ? data.usedClusterId() : 0;
    this.mayFound = config.healing().mayFound() && !isDamaged && setAside.count() == 0;
    this.id = isDamaged ? 0 : data.candidateId().read().stream().findFirst().orElse(0L);
  }

  /// Blocks for as long as it takes.
  Origin awaitOrigin() throws IOException {
    while (true) {
      if (id == 0) {
        drawId();
      }
      peers.announce(
          Statuses.of(config, MemberStatus.Phase.CANDIDATE)
              .setMemberId(id)
              .setIsDamaged(isDamaged)
              .setFoundingHash(mayFound ? founding.hash() : 0));
      Answers answers = peers.askAll(status -> false);
      requireUnchangedDirectory();
      Origin origin = round(answers);
      if (origin != null) {
        return origin;
      }
    }
  }

  /// A candidate holds no lock. An operator or another process may have put good data in its place.
  private void requireUnchangedDirectory() throws IOException {
    Disk disk = world.disk();
    if (isDamaged ? !disk.exists(new DamageMarker(disk, config).file()) : Wal.exists(disk, config.walDir())) {
      throw new StartupException("the data directory has changed while the member waited; start the member again");
    }
  }

  private void drawId() throws IOException {
    id = world.random().nextLong(1, Long.MAX_VALUE);
    if (!isDamaged) {
      data.candidateId().write(id); // a founder may count on it from now on
    }
  }

  /// @return null if another round is needed
  private @Nullable Origin round(Answers answers) throws IOException {
    Set<Long> clusters = answers.clusterIds();
    boolean hasEtcd = answers.find(Answers.Answer::isEtcd) != null;
    mayFound &= !hasEtcd && !peers.knowsUnlistedMember() && answers.statuses().noneMatch(MemberStatus::getIsReady);
    if (answers.atOwnUrl() != null && answers.atOwnUrl().getMemberId() != id) {
      return waitBecause(Obstacles.otherProcess(config.advertised().peer()));
    }
    if (clusters.size() > 1 || (ownClusterId != 0 && !clusters.isEmpty() && !clusters.contains(ownClusterId))) {
      return waitBecause(Obstacles.otherCluster(answers.describe()));
    }
    if (answers.statuses().anyMatch(this::showsIdAsUsed)) {
      id = 0;
      return null;
    }
    Answers.Answer listing = answers.find(answer -> entryIn(answer.status()) != null);
    if (listing != null) {
      return originIn(listing.status());
    }
    boolean areAllEmpty = founding.observe(id, answers);
    return clusters.isEmpty() && !hasEtcd ? found(answers, areAllEmpty) : join(answers);
  }

  private @Nullable ListedMember entryIn(MemberStatus status) {
    return status.getMembersList().stream().filter(member -> member.getId() == id).findFirst().orElse(null);
  }

  /// The stored ID can be out of date, for example in a copy of the directory.
  private boolean showsIdAsUsed(MemberStatus status) {
    ListedMember entry = entryIn(status);
    return status.getRecord().getIsRemoved()
        || status.getRecord().getMatchIndex() > 0
        || (entry != null && entry.getClientUrlsCount() > 0);
  }

  /// A founder writes the first entries itself. If it received them one by one, it could take the first founders for
  /// all voters, and lead without a majority.
  private @Nullable Origin originIn(MemberStatus status) throws InterruptedIOException {
    List<ClusterMember> members = Statuses.members(status);
    Origin.Founder founder =
        new Origin.Founder(id, members.stream().map(each -> each.withAttributes(each.name(), List.of())).toList());
    if (founder.clusterId() == status.getClusterId()) {
      return founder;
    }
    // Only a founder has a name before its first start.
    if (members.stream().noneMatch(member -> member.id() == id && member.isStarted())) {
      return new Origin.Addition(id, new RemoteCluster(status.getClusterId(), members));
    }
    if (status.getIsReady()) {
      id = 0; // the members have changed since the founding, so this member joins as a learner
    }
    return waitBecause(Obstacles.temporary("the list of the founders is not available"));
  }

  private @Nullable Origin found(Answers answers, boolean areAllEmpty) throws IOException {
    if (!mayFound) {
      return waitBecause(Obstacles.noCluster(answers.describe()));
    }
    if (!areAllEmpty) {
      return waitBecause(Obstacles.notAllEmpty(answers.describe()));
    }
    Origin founder = founding.decide(id);
    if (founder == null) {
      peers.pause();
    }
    return founder;
  }

  private @Nullable Origin join(Answers answers) throws IOException {
    Answers.Answer leader = answers.find(answer -> answer.status().hasRecord());
    Answers.Answer etcd =
        leader == null ? answers.find(Answers.Answer::isEtcd) : answers.etcdAmong(Statuses.members(leader.status()));
    if (etcd == null && leader != null && leader.status().getJoinsAutomatically()) {
      return askToBeAdded(leader.urls());
    }
    Origin added = isDamaged ? null : addedByOperator(answers, etcd == null && leader == null);
    if (added != null) {
      return added;
    }
    if (etcd != null) {
      return waitBecause(Obstacles.etcdMember(String.join(",", etcd.urls())));
    }
    return waitBecause(leader == null ? Obstacles.noLeader(answers.describe()) : Obstacles.leaderNotAutomatic());
  }

  /// The next round finds the result in the leader's member list.
  private @Nullable Origin askToBeAdded(List<String> leaderUrls) throws IOException {
    Obstacle own = isDamaged ? setAside.obstacle() : null;
    if (own != null) {
      return waitBecause(own);
    }
    long freeBytes = isDamaged ? setAside.freeBytes() : Long.MAX_VALUE;
    JoinRequest request = JoinService.request(config, JoinRequest.Kind.ADD, id, freeBytes);
    JoinResponse response = peers.ask(leaderUrls, JoinService.JOIN.question(request));
    if (response == null) {
      return waitBecause(Obstacles.temporary("the leader has not answered the request to join"));
    }
    if (response.hasObstacle()) {
      return waitBecause(response.getObstacle());
    }
    peers.pause();
    return null;
  }

  /// Where no leader can add this member, it takes an ID from `etcdctl member add` that has never started, as etcd
  /// does. Without a leader that is safe only for the second voter, because the first has every committed entry.
  private @Nullable Origin addedByOperator(Answers answers, boolean isLeaderless) throws IOException {
    Origin added = null;
    for (Answers.Answer answer : answers.others()) {
      if (answer.isEtcd() || answer.status().getPhase() == MemberStatus.Phase.RUNNING) {
        RemoteCluster cluster = peers.ask(answer.urls(), (peer, reply) -> peer.members(Caller.LOCAL, reply));
        if (cluster == null) {
          return null;
        }
        ClusterMember own = Statuses.memberAt(cluster.members(), config.advertised().peer());
        if (own == null || own.isStarted() || (isLeaderless && (own.isLearner() || cluster.members().size() != 2))) {
          return null;
        }
        added = new Origin.Addition(own.id(), cluster);
      }
    }
    return added;
  }

  private @Nullable Origin waitBecause(Obstacle obstacle) throws InterruptedIOException {
    peers.waitBecause(obstacle);
    return null;
  }
}
