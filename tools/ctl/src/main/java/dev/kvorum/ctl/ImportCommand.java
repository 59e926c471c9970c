package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// `import`: reads the whole file, compares it with the server, and only then writes the differences.
final class ImportCommand {
  private ImportCommand() {}

  static void run(Invocation call) throws ToolException, IOException {
    if (call.words().size() > 1) {
      throw new ArgumentsException("import takes one file");
    }
    Path directory = UndoCommands.temporaryDirectory(call.terminal());
    try (Session session = TransferCommands.open(call);
        Etcd etcd = TransferCommands.client(call, session);
        ImportEntries shrinking = new ImportEntries(directory);
        ImportEntries growing = new ImportEntries(directory)) {
      if (session.display().format() != Display.Format.SIMPLE) {
        throw session.display().unsupported();
      }
      boolean isDryRun = call.truth("dry-run");
      int bytesMax = session.settings().sendBytesMax();
      ImportPlanner planner = new ImportPlanner(etcd.keys(), shrinking, growing, isDryRun ? call.out() : null);
      ImportWriter writer = new ImportWriter(etcd.keys());
      try (ImportEntries entries = new ImportEntries(directory)) {
        read(call, bytesMax, entries);
        ImportBatches.run(List.of(entries), bytesMax, planner::compare);
        writer.requireFit(planner.largest());
      } catch (ToolException | IOException | RequestException e) {
        call.err().line("Nothing was written.");
        throw e;
      }
      if (!isDryRun) {
        write(call, planner, bytesMax, writer);
      }
      call.out().line((isDryRun ? "Dry run: " : "Imported: ") + planner.summary());
    } catch (RequestException e) {
      throw Recipe.failure(e);
    }
  }

  private static void read(Invocation call, int bytesMax, ImportEntries entries) throws ToolException, IOException {
    String name = call.words().isEmpty() ? "-" : call.words().getFirst();
    try (InputStream in = name.equals("-") ? call.terminal().in().stream() : open(name)) {
      new ImportFile(in, call.text("prefix"), bytesMax, entries).read(call.truth("with-leased"), call.err());
    }
  }

  private static InputStream open(String name) throws IOException {
    Path file = NativeText.path(name);
    try {
      if (Files.isDirectory(file)) {
        throw new IOException("is a directory");
      }
      return Files.newInputStream(file);
    } catch (IOException e) {
      throw new IOException("open " + name + ": " + FailureReason.of(e), e);
    }
  }

  private static void write(Invocation call, ImportPlanner planner, int bytesMax, ImportWriter writer)
      throws ToolException, IOException {
    String total = " of " + UndoDisplay.keyCount(planner.writeCount());
    call.err().flush();
    try (Interruption _ = Interruption.reachesThisThread();
        Progress _ = Progress.show(call.terminal(), () -> "written " + writer.written() + total)) {
      ImportBatches.run(planner.writes(), bytesMax, writer::write);
    } catch (ToolException | IOException | RequestException e) {
      String more = writer.unconfirmed() == 0 ? "" : ", and possibly " + writer.unconfirmed() + " more";
      call.err().line("Stopped after writing " + writer.written() + total + more + ". The command can be repeated.");
      if (Thread.interrupted()) {
        throw new ToolException(ExitStatus.INTERRUPTED, "interrupted");
      }
      throw e;
    }
  }
}
