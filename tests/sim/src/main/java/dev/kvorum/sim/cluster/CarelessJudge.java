package dev.kvorum.sim.cluster;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.RestoreSource;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/// Judges the commands of a [CarelessRun] by what could be known when their plans were made.
final class CarelessJudge {
  static final String ONE_CLUSTER_JUDGE = "at most one cluster serves";
  static final String REVISION_JUDGE = "no revision has two meanings";
  static final String LOSS_JUDGE = "no loss without a warning";
  static final String TARGET_JUDGE = "one target";

  private final Cluster cluster;
  private final SuccessorJudge successors;
  private final BackupAccess store;
  private final Predicate<Node> hasBackup;
  /// The plans that an operator has begun, by the ID of the cluster that they would found.
  private final Map<Long, Begun> begun = new LinkedHashMap<>();
  /// The IDs of the clusters in the order of their founding, and whether each has announced itself in the store.
  private final SequencedMap<Long, Boolean> founded = new LinkedHashMap<>();
  private final Map<Long, Bytes> keysByRevision = new HashMap<>();
  private final Set<Long> servingIds = new HashSet<>();
  private Stored stored = new Stored(0, 0);
  private long highestRevision;

  /// How far the backup of a cluster goes.
  private record Stored(long clusterId, long revision) {}

  /// @param stored the backup of the latest cluster, if the plan has read the store
  private record Begun(Plan plan, Stored stored) {}

  CarelessJudge(Cluster cluster, SuccessorJudge successors, BackupAccess store, Predicate<Node> hasBackup) {
    this.cluster = cluster;
    this.successors = successors;
    this.store = store;
    this.hasBackup = hasBackup;
  }

  /// An operator is about to ask for a plan.
  void readStore() {
    long latest = founded.lastEntry().getKey();
    try {
      BackupAccess.Point end = store.end(ClusterCommand.getDefaultInstance(), List.of(latest));
      stored = new Stored(latest, end == null ? 0 : end.revision());
    } catch (IOException severalTimelines) {
      stored = new Stored(latest, 0);
    }
  }

  private boolean readsStore(Node node, Plan plan) {
    return hasBackup.test(node) && !plan.getResult().getCommand().getIgnoresBackup();
  }

  /// Whether another successor may exist that neither the members of the plan nor the store know. Only
  /// `--bump-revision` helps then.
  boolean needsBump(CommandClient.Proposal proposal) {
    List<Long> ancestorIds = proposal.plan().getResult().getAncestorIdsList();
    boolean readsStore = readsStore(proposal.planner(), proposal.plan());
    return proposal.plan().getFounderId() != 0
        && begun.keySet().stream()
            .anyMatch(id -> !ancestorIds.contains(id) && !(readsStore && founded.getOrDefault(id, false)));
  }

  /// A `--bump-revision` that is far above all revisions so far.
  long safeBump() {
    return highestRevision + 10 * RestoreSource.REVISION_BUMP;
  }

  void begins(CommandClient.Proposal proposal) {
    Plan plan = proposal.plan();
    successors.planned(plan);
    highestRevision = Math.max(highestRevision, plan.getResult().getRevision());
    if (plan.getFounderId() != 0) {
      Stored read = readsStore(proposal.planner(), plan) ? stored : new Stored(0, 0);
      begun.put(plan.getResult().getClusterId(), new Begun(plan, read));
    }
  }

  void started(Node node, Member member) {
    successors.started(node, member);
    Begun by = begun.get(member.clusterId());
    if (founded.putIfAbsent(member.clusterId(), by != null && readsStore(node, by.plan())) == null && by != null) {
      SuccessorJudge.Content content = Objects.requireNonNull(SuccessorJudge.read(node, node.config().memberDir()));
      highestRevision = Math.max(highestRevision, content.revision());
      checkLoss(by, content.keys());
    }
  }

  /// A restore announces the loss of all later writes, and a recovery that of the writes which only absent members
  /// have. The [SuccessorJudge] checks the survivors, and this method the backup.
  private void checkLoss(Begun by, Set<Bytes> keys) {
    Plan plan = by.plan();
    String timeline = HexFormat.of().toHexDigits(by.stored().clusterId());
    if (plan.getResult().getCommand().getKind() != Kind.RECOVER
        || plan.getSummary().getWarningsList().stream().anyMatch(warning -> warning.contains(timeline))) {
      return;
    }
    successors.acknowledged().forEach(
        (key, write) -> {
          boolean isStored = write.clusterId() == by.stored().clusterId() && write.revision() <= by.stored().revision();
          if (isStored && !keys.contains(key)) {
            cluster.found(LOSS_JUDGE, "the recovery lacks " + key.toUtf8() + " of " + write + ", which the backup has");
          }
        });
  }

  void acknowledged(Bytes key, SuccessorJudge.Write write) {
    successors.acknowledged(key, write);
    servingIds.add(write.clusterId());
    Bytes other = keysByRevision.put(write.revision(), key);
    if (other != null) {
      cluster.found(REVISION_JUDGE, other.toUtf8() + " and " + key.toUtf8() + " have revision " + write.revision());
    }
  }

  /// The IDs of the clusters that have acknowledged a write since the last call.
  Set<Long> takeServingIds() {
    Set<Long> ids = Set.copyOf(servingIds);
    servingIds.clear();
    return ids;
  }
}
