package dev.kvorum.sim.backup;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.cluster.Canary;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Databases;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.StateMachine;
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
      PrefixJudge.require(restore(new Moment.Latest(), catalog) >= revision, "it lacks revision " + revision);
      for (int i = 0; i < REVISIONS; i++) {
        Chain span = catalog.spans().get(random.nextInt(catalog.spans().size()));
        long wanted = random.nextLong(span.start().revision(), span.end().revision() + 1);
        PrefixJudge.require(restore(new Moment.AtRevision(wanted), catalog) == wanted, "it misses revision " + wanted);
      }
      Verification.Report report = Verification.run(catalog, workspace());
      // A snapshot with a changed value rightly differs from the log before it, and from the next snapshot.
      List<String> problems =
          report.problems().stream()
              .filter(problem -> !(hasChangedCanary(catalog) && problem.contains("holds other keys")))
              .toList();
      return new Verification.Report(problems, report.gaps(), report.requests());
    } catch (IOException e) {
      throw new Finding.Found(NAME, history.name() + ": " + Finding.stackOf(e));
    }
  }

  /// @return the revision of the restored state
  private long restore(Moment moment, Catalog catalog) throws IOException {
    Workspace workspace = workspace();
    try (Replay replay = Replay.to(moment, catalog, workspace)) {
      cluster.count("backup: restore");
      String source = "the restore to " + moment;
      if (hasChangedCanary(catalog)) {
        byte[] database = ((SimDisk) workspace.disk()).contents(workspace.file());
        try (StateMachine restored = Databases.open(Canary.restoredIn(database))) {
          states.checkState(source, restored, replay.position().index());
        }
      } else {
        states.checkState(source, replay.machine(), replay.position().index());
      }
      return replay.machine().keys().currentRevision();
    }
  }

  private boolean hasChangedCanary(Catalog catalog) {
    return catalog.objects().keySet().stream().anyMatch(states::hasChangedCanary);
  }

  private static Workspace workspace() {
    return new Workspace(Databases.disk(), Path.of("/db"), Runnable::run, Workspace.Listener.NONE);
  }
}
