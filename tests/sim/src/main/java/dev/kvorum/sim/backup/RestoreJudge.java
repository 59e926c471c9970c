package dev.kvorum.sim.backup;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Databases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/// *The backup restores.* Replays a history to its latest moment and to random revisions, and verifies it.
record RestoreJudge(Cluster cluster, PrefixJudge states, SplittableRandom random) {
  static final String NAME = "backup restores";

  private static final int REVISIONS = 3;

  /// @param revision the least that the latest moment must have
  Verification.Report check(History history, long revision) {
    try {
      Catalog catalog = Catalog.read(history);
      if (catalog.objects().keySet().stream().anyMatch(states::isExcused)) {
        cluster.count("run: backup not restored, because a snapshot has a changed value with valid checksums");
        return new Verification.Report(List.of(), List.of(), 0);
      }
      PrefixJudge.require(restore(new Moment.Latest(), catalog) >= revision, "it lacks revision " + revision);
      for (int i = 0; i < REVISIONS; i++) {
        Chain span = catalog.spans().get(random.nextInt(catalog.spans().size()));
        long wanted = random.nextLong(span.start().revision(), span.end().revision() + 1);
        PrefixJudge.require(restore(new Moment.AtRevision(wanted), catalog) == wanted, "it misses revision " + wanted);
      }
      return Verification.run(catalog, workspace());
    } catch (IOException e) {
      throw new Finding.Found(NAME, history.name() + ": " + Finding.stackOf(e));
    }
  }

  /// @return the revision of the restored state
  private long restore(Moment moment, Catalog catalog) throws IOException {
    try (Replay replay = Replay.to(moment, catalog, workspace())) {
      cluster.count("backup: restore");
      states.checkState("the restore to " + moment, replay.machine(), replay.position().index());
      return replay.machine().keys().currentRevision();
    }
  }

  private static Workspace workspace() {
    return new Workspace(Databases.disk(), Path.of("/db"), Runnable::run, Workspace.Listener.NONE);
  }
}
