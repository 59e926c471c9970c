package dev.kvorum.utl;

import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.RestorePlan;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// `backup verify`: fails unless every object is intact and the latest moment can be restored.
final class BackupVerify {
  private BackupVerify() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException {
    int problems = 0;
    try (BackupSource source = BackupSource.open(disk, call.words().getFirst(), call.text("key-file"));
        TemporaryDirectory temporary = TemporaryDirectory.in(disk, call.text("temp-dir"), call.terminal())) {
      for (Catalog catalog : source.catalogs(call.text("history"))) {
        requireKey(catalog);
        Verification.Report report;
        try (ReplayProgress progress = new ReplayProgress(disk, temporary.path().resolve("db"), call.terminal())) {
          report = Verification.run(catalog, progress.workspace());
        }
        problems += print(catalog, report, call.out());
      }
    }
    if (problems > 0) {
      throw new IOException("the backup has " + problems + (problems == 1 ? " problem" : " problems"));
    }
  }

  /// With a wrong key file, one error is clearer than one for each object.
  private static void requireKey(Catalog catalog) throws IOException {
    try {
      if (!catalog.log().isEmpty()) {
        catalog.history().readSegment(catalog.log().getLast());
      }
    } catch (DamagedObjectException e) {
      // the verification reports it
    }
  }

  /// @return the number of problems
  private static int print(Catalog catalog, Verification.Report report, Output out) {
    List<String> problems = new ArrayList<>(report.problems());
    report.gaps().forEach(gap -> out.line("gap " + gap));
    try {
      Position latest = RestorePlan.chainsTo(new Moment.Latest(), catalog).getFirst().end();
      if (problems.isEmpty()) {
        out.line(
            catalog.history().name() + " is intact up to " + latest + ": " + catalog.objects().size()
                + " objects read, " + report.requests() + " requests replayed");
      }
    } catch (IOException notCovered) {
      problems.add(notCovered.getMessage());
    }
    problems.forEach(out::line);
    out.flush();
    return problems.size();
  }
}
