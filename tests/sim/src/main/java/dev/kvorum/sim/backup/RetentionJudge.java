package dev.kvorum.sim.backup;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.cluster.Cluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// *Retention never breaks a chain.* After each deletion, the log from each retained snapshot reaches as far as before.
/// If the oldest of them is damaged, the last intact one before it is retained, too.
///
/// @param damaged the paths of the snapshots that members cannot read. The other judges read them as they were sent
record RetentionJudge(Cluster cluster, MemoryStore store, BackupPlan plan, Set<String> damaged) {
  private static final String NAME = "retention never breaks a chain";

  /// @param hasFailed whether a call of the deleting member has failed. It may then make room without a record of that
  void delete(List<String> paths, boolean hasFailed) {
    try {
      for (History history : History.all(store, plan.keys())) {
        if (paths.stream().anyMatch(path -> path.startsWith(history.name()))) {
          Catalog catalog = Catalog.read(history);
          PrefixJudge.require(hasFailed || recordsExpiry(catalog), "no segment says what has expired");
          delete(paths, catalog);
        }
      }
    } catch (IOException | RuntimeException e) {
      cluster.found(NAME, "the deletion of " + paths + ": " + Finding.stackOf(e));
    }
  }

  private void delete(List<String> paths, Catalog catalog) throws IOException {
    History history = catalog.history();
    List<Chain> before = catalog.chains();
    store.delete(paths);
    cluster.count("backup: deletion");
    Map<ObjectName, Long> ends = new HashMap<>();
    Catalog.read(history).chains().forEach(chain -> ends.put(chain.snapshot(), chain.end().index()));
    int first = firstRetained(before);
    while (first > 0 && damaged.contains(history.pathOf(before.get(first).snapshot()))) {
      first--;
    }
    for (Chain chain : before.subList(first, before.size())) {
      PrefixJudge.require(
          ends.getOrDefault(chain.snapshot(), -1L) >= chain.end().index(),
          chain.snapshot() + " no longer leads to entry " + chain.end().index());
    }
  }

  /// A segment beside the log counts too, because `etcdutl backup verify` reads it. Two leaders can write at once.
  private static boolean recordsExpiry(Catalog catalog) throws IOException {
    for (ObjectName name : catalog.objects().descendingKeySet()) {
      if (name.kind() != ObjectName.Kind.SNAPSHOT
          && !catalog.history().readSegment(name).header().getRetainedFrom().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /// The age counts by the latest time that any clock can have shown.
  private int firstRetained(List<Chain> chains) {
    long nowMillis = cluster.nodes().stream().mapToLong(node -> node.clock().wallMillisMax()).max().orElseThrow();
    long limitMillis = nowMillis - plan.options().retentionNanos() / 1_000_000;
    int byAge = chains.size() - 1;
    while (byAge > 0 && chains.get(byAge).start().timeMillis() > limitMillis) {
      byAge--;
    }
    return Math.max(0, Math.min(byAge, chains.size() - plan.options().retentionCount()));
  }
}
