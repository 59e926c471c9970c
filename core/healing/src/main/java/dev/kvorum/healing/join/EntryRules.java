package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides how a member without usable data enters a cluster. A pure function.
///
/// @param id the ID that the member offers
/// @param ownClusterId the cluster that the member's damaged data belongs to, or 0
/// @param answers the rules drop those of outsiders
/// @param emptyNanos for how long the [#emptyMembers] have been the same, and no call has been missed
public record EntryRules(
    MemberConfig config, long id, long ownClusterId, MayFound mayFound, Answers answers, long emptyNanos) {
  /// In election timeouts. A running member calls all its peers once in each.
  static final int CALL_WAIT = 3;

  /// The kinds of cluster that the member may take part in founding.
  public enum MayFound {
    NONE,
    EMPTY,
    RESTORED,
    /// An empty cluster only if the backup holds no data.
    RESTORED_OR_EMPTY;

    boolean restores() {
      return this == RESTORED || this == RESTORED_OR_EMPTY;
    }
  }

  public sealed interface Decision {
    /// The member founds a cluster, or is on the list of one.
    record Enter(Origin origin) implements Decision {}

    /// All members are empty, and this member restores the backup.
    ///
    /// @param withoutBackup what the member does if the backup holds no data
    record Restore(Decision withoutBackup) implements Decision {}

    /// The member asks again.
    ///
    /// @param obstacle null if the wait is part of an ordinary start
    record Wait(@Nullable Obstacle obstacle) implements Decision {}

    /// The member cannot enter with this ID.
    record DrawNewId() implements Decision {}

    record AskLeader(List<String> urls) implements Decision {}

    /// No leader can add the member. It may take an ID from `etcdctl member add`; see [#addedByOperator].
    record LookForAddedId(boolean isLeaderless, Obstacle otherwise) implements Decision {}
  }

  public EntryRules {
    answers = withoutFormerMembers(withoutFormerReplicas(answers), config);
  }

  /// A read replica keeps its cluster when the voters are restored. It cannot continue that cluster, and counts only
  /// against a founding.
  private static Answers withoutFormerReplicas(Answers answers) {
    Set<Long> ofVoters = answers.without(answer -> answer.status().getIsReadReplica()).clusterIds();
    return answers.without(
        answer ->
            answer.status().getIsReadReplica()
                && !ofVoters.isEmpty()
                && !ofVoters.contains(answer.status().getClusterId()));
  }

  /// The machine of a removed member can serve another cluster, and still be listed. It does not count beside a leader
  /// that expects this member, unless it expects this member too. A leader without another listed member proves
  /// nothing: it may be that of a cluster which the operator has replaced.
  private static Answers withoutFormerMembers(Answers answers, MemberConfig config) {
    List<String> ownUrls = config.advertised().peer();
    List<String> otherUrls =
        config.cluster().initial().values().stream().flatMap(List::stream).filter(url -> !ownUrls.contains(url))
            .toList();
    Answers.Answer leader =
        answers.find(
            a -> a.status().hasRecord() && Statuses.lists(a.status(), ownUrls)
                && Statuses.lists(a.status(), otherUrls));
    return leader == null
        ? answers
        : answers.without(a -> !a.isOf(Statuses.members(leader.status())) && !Statuses.mayList(a.status(), ownUrls));
  }

  public Decision decide() {
    Set<Long> clusters = answers.clusterIds();
    Answers.Answer listing = answers.find(answer -> entryIn(answer.status()) != null);
    if (answers.atOwnUrl() != null && answers.atOwnUrl().getMemberId() != id) {
      return new Decision.Wait(Obstacles.otherProcess(config.advertised().peer()));
    } else if (clusters.size() > 1 || (ownClusterId != 0 && !clusters.isEmpty() && !clusters.contains(ownClusterId))) {
      return new Decision.Wait(Obstacles.otherCluster(answers.describe()));
    } else if (answers.statuses().anyMatch(this::showsIdAsUsed)) {
      return new Decision.DrawNewId();
    } else if (listing != null) {
      return enter(listing.status());
    }
    return clusters.isEmpty() && answers.find(Answers.Answer::isEtcd) == null ? found() : join();
  }

  private @Nullable ListedMember entryIn(MemberStatus status) {
    return status.getMembersList().stream().filter(member -> member.getId() == id).findFirst().orElse(null);
  }

  /// The stored ID can be out of date, for example in a copy of the directory.
  private boolean showsIdAsUsed(MemberStatus status) {
    ListedMember entry = entryIn(status);
    return status.getRecord().getIsRemoved()
        || status.getRecord().getMatchIndex() > 0
        || (entry != null && entry.getClientUrlsCount() > 0)
        || (entry != null && !entry.getIsLearner() && config.cluster().isReadReplica());
  }

  /// A founder writes the first entries itself. If it received them one by one, it could take the first founders for
  /// all voters, and lead without a majority.
  private Decision enter(MemberStatus status) {
    List<ClusterMember> members = Statuses.members(status);
    Origin.Founder founder =
        new Origin.Founder(id, members.stream().map(each -> each.withAttributes(each.name(), List.of())).toList());
    if (founder.clusterId() == status.getClusterId()) {
      return new Decision.Enter(founder);
    }
    // Only a founder has a name before its first start.
    if (members.stream().noneMatch(member -> member.id() == id && member.isStarted())) {
      return new Decision.Enter(new Origin.Addition(id, new RemoteCluster(status.getClusterId(), members)));
    }
    return status.getIsReady()
        ? new Decision.DrawNewId() // the members have changed since the founding, so this member joins as a learner
        : new Decision.Wait(Obstacles.temporary("the list of the founders is not available"));
  }

  /// Only the listed member with the first name founds.
  private Decision found() {
    SortedMap<String, List<String>> listed = listed(config);
    List<ClusterMember> empty = emptyMembers(config, id, mayFound, answers);
    Decision noCluster = new Decision.Wait(Obstacles.noCluster(answers));
    if (config.cluster().isReadReplica()) {
      return new Decision.Wait(Obstacles.noVoters(answers));
    } else if (mayFound == MayFound.NONE) {
      return noCluster;
    } else if (!config.advertised().peer().stream().sorted().toList().equals(listed.get(config.name()))) {
      return new Decision.Wait(Obstacles.notListed(config));
    } else if (empty.size() != listed.size()) {
      return new Decision.Wait(Obstacles.notAllEmpty(answers.describe()));
    } else if (!config.name().equals(listed.firstKey())) {
      MemberStatus first = answers.at(listed.firstEntry().getValue());
      return new Decision.Wait(first.hasRestoreObstacle() ? first.getRestoreObstacle() : null);
    } else if (emptyNanos < CALL_WAIT * config.raft().electionNanos()) {
      return new Decision.Wait(null);
    }
    boolean onlyRestores = mayFound == MayFound.RESTORED || answers.statuses().anyMatch(MemberStatus::getOnlyRestores);
    Decision founding = onlyRestores ? noCluster : new Decision.Enter(new Origin.Founder(id, empty));
    return mayFound.restores() ? new Decision.Restore(founding) : founding;
  }

  private Decision join() {
    Answers.Answer leader = answers.find(answer -> answer.status().hasRecord());
    Answers.Answer etcd =
        leader == null ? answers.find(Answers.Answer::isEtcd) : answers.etcdAmong(Statuses.members(leader.status()));
    boolean isReadReplica = config.cluster().isReadReplica();
    if (etcd != null) {
      String member = String.join(",", etcd.urls());
      return new Decision.LookForAddedId(
          false, isReadReplica ? Obstacles.knowsNoReplicas(member) : Obstacles.etcdMember(member));
    } else if (leader == null) {
      return new Decision.LookForAddedId(true, Obstacles.noLeader(answers.describe()));
    }
    Answers.Answer older = answers.find(answer -> answer.status().getIsReady() && !answer.status().hasLearnersMax());
    if (isReadReplica && (older != null || !leader.status().hasLearnersMax())) {
      String member = String.join(",", (older == null ? leader : older).urls());
      return new Decision.LookForAddedId(false, Obstacles.knowsNoReplicas(member));
    } else if (isReadReplica && !leader.status().getJoinsAutomatically()) {
      return new Decision.LookForAddedId(false, Obstacles.leaderAddsNoReplicas());
    }
    return leader.status().getJoinsAutomatically()
        ? new Decision.AskLeader(leader.urls())
        : new Decision.LookForAddedId(false, Obstacles.leaderNotAutomatic());
  }

  /// The entry from `etcdctl member add` that this member may take in `cluster`, as etcd does, or null. Without a
  /// leader that is safe only for the second voter, because the first has every committed entry.
  public static Origin.@Nullable Addition addedByOperator(
      MemberConfig config, RemoteCluster cluster, boolean isLeaderless) {
    ClusterMember own = Statuses.memberAt(cluster.members(), config.advertised().peer());
    if (own != null && !own.isLearner() && config.cluster().isReadReplica()) {
      return null;
    }
    long voters = cluster.members().stream().filter(member -> !member.isLearner()).count();
    return own == null || own.isStarted() || (isLeaderless && (own.isLearner() || voters != 2))
        ? null
        : new Origin.Addition(own.id(), cluster);
  }

  /// Why a read replica does not take the entry that an operator has added, or null. With another limit than the other
  /// members, it could apply the additions of learners differently.
  public static @Nullable Obstacle limitObstacle(MemberConfig config, Origin.Addition added, Answers answers) {
    if (!config.cluster().isReadReplica()) {
      return null;
    }
    int own = config.cluster().learnersMax();
    int learners = (int) added.cluster().members().stream().filter(ClusterMember::isLearner).count();
    Answers.Answer other = answers.find(a -> a.status().hasLearnersMax() && a.status().getLearnersMax() != own);
    if (other != null) {
      int limit = other.status().getLearnersMax();
      return Obstacles.otherLimit(String.join(",", other.urls()), limit, own, Math.max(limit, learners));
    }
    return own < learners ? Obstacles.ownLimitTooLow(own, learners) : null;
  }

  /// Whether the list of member `source` says nothing about this member's entry, if there is no leader or `source` is a
  /// read replica. A learner can lag, so its list counts only if it shows that the entry has been used.
  public static boolean abstains(MemberConfig config, RemoteCluster cluster, long source) {
    ClusterMember own = Statuses.memberAt(cluster.members(), config.advertised().peer());
    return (own == null || !own.isStarted())
        && cluster.members().stream().noneMatch(member -> member.id() == source && !member.isLearner());
  }

  /// Equal on members that have the same list and token, and that all restore a backup or all do not.
  public static long foundingHash(MemberConfig config, MayFound mayFound) {
    String settings = listed(config) + (mayFound.restores() ? " restore" : "");
    return MemberIds.ofBootstrap(List.of(settings), config.cluster().token());
  }

  /// This member and the listed members that would found the same cluster, in the order of their IDs.
  public static List<ClusterMember> emptyMembers(MemberConfig config, long ownId, MayFound mayFound, Answers answers) {
    SortedMap<Long, ClusterMember> byId = new TreeMap<>(Long::compareUnsigned);
    long hash = foundingHash(config, mayFound);
    listed(config).forEach(
        (name, urls) -> {
          boolean isSelf = name.equals(config.name());
          if (isSelf || answers.at(urls).getFoundingHash() == hash) {
            long id = isSelf ? ownId : answers.at(urls).getMemberId();
            byId.put(id, ClusterMember.voter(id, urls).withAttributes(name, List.of()));
          }
        });
    return List.copyOf(byId.values());
  }

  private static SortedMap<String, List<String>> listed(MemberConfig config) {
    SortedMap<String, List<String>> listed = new TreeMap<>();
    config.cluster().initial().forEach((name, urls) -> listed.put(name, urls.stream().sorted().toList()));
    return listed;
  }
}
