package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.BackupRecord;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.env.NativeText;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads a backup through child processes of `etcdutl`.
///
/// The children unpack databases, which may hold secrets. This class owns their temporary directory, so that the
/// directory is deleted also when a child is killed.
final class BackupReader implements AutoCloseable {
  private static final List<String> SECRET_FILE_VARIABLES =
      List.of("AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CA_BUNDLE");

  private final Invocation call;
  private final KeyRange range;
  private final Path directory;
  private final ChildSecrets secrets;
  private final List<Process> children = new ArrayList<>();
  private final Semaphore closing = new Semaphore(1);
  private final Interruption interruption;

  BackupReader(Invocation call, KeyRange range) throws IOException {
    this.call = call;
    this.range = range;
    try {
      this.directory = Files.createTempDirectory(UndoCommands.temporaryDirectory(call.terminal()), "etcdctl-");
    } catch (IOException e) {
      throw UndoCommands.temporaryFileFailure(e);
    }
    this.secrets = new ChildSecrets(directory);
    this.interruption = Interruption.delayedBy(this::cleanUpAfterSignal);
  }

  /// The histories that have a snapshot and match `--backup-history`.
  List<BackupHistory> histories() throws ToolException, IOException, InterruptedException {
    Child child = start("histories", call.text("backup-history"), 0, 0);
    List<BackupHistory> histories = new ArrayList<>();
    for (BackupRecord record = child.next(); record != null; record = child.next()) {
      histories.add(new BackupHistory(NativeText.decode(record.content()), record.lastRevision(), record.timeMillis()));
    }
    return histories;
  }

  KeyCursor keysAt(BackupHistory history, long revision) throws ToolException, IOException, InterruptedException {
    Child child = start("keys", history.name(), 0, revision);
    return new KeyCursor(
        () -> {
          BackupRecord record = child.next();
          return record == null ? null : KeyValues.decode(new Message(record.content()));
        });
  }

  /// @return false if the visitor has returned false, which stops the reading
  boolean changes(BackupHistory history, long from, long to, Predicate<HistoryEntry> visitor)
      throws ToolException, IOException, InterruptedException {
    Child child = start("changes", history.name(), from, to);
    for (BackupRecord record = child.next(); record != null; record = child.next()) {
      if (!visitor.test(entry(record))) {
        child.process().destroyForcibly().waitFor();
        delete(child.directory().toFile());
        return false;
      }
      if (child.records().available() == 0) {
        call.out().flush();
      }
    }
    return true;
  }

  private static HistoryEntry entry(BackupRecord record) throws WireFormatException {
    if (record.kind() == BackupRecord.Kind.GAP) {
      return new HistoryEntry.Gap(record.firstRevision(), record.lastRevision(), NativeText.decode(record.content()));
    }
    KeyValue keyValue = KeyValues.decode(new Message(record.content()));
    ChangeTime time = record.timeMillis() == 0 ? null : new ChangeTime(record.timeMillis(), record.timeMillis());
    return new HistoryEntry.Change(record.kind() == BackupRecord.Kind.DELETE, keyValue, time);
  }

  private synchronized Child start(String subject, String history, long from, long to) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            BackupRecord.COMMAND,
            subject,
            "--url=" + call.text("backup-url"),
            "--key-file=" + secrets.nameForChildren(call.text("backup-key-file")),
            "--history=" + history,
            "--key=" + HexFormat.of().formatHex(range.key().toByteArray()),
            "--range-end=" + HexFormat.of().formatHex(range.end().toByteArray()),
            "--from=" + from,
            "--to=" + to);
    builder.command().addAll(0, etcdutl());
    for (String variable : SECRET_FILE_VARIABLES) {
      String file = builder.environment().get(variable);
      if (file != null && call.text("backup-url").regionMatches(true, 0, "s3:", 0, "s3:".length())) {
        builder.environment().put(variable, secrets.nameForChildren(file));
      }
    }
    Path own = Files.createTempDirectory(directory, subject);
    builder.environment().put("TMPDIR", own.toString());
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    children.add(process);
    process.getOutputStream().close();
    return new Child(process, new DataInputStream(process.getInputStream()), own);
  }

  /// The words that start `etcdutl`. `etcdctl.cmd` names the main class instead of a launcher, because cmd.exe would
  /// interpret characters of a URL, such as `&`.
  private static List<String> etcdutl() {
    String mainClass = System.getProperty("kvorum.etcdutl.main");
    if (mainClass == null) {
      return List.of(System.getProperty("kvorum.etcdutl", "etcdutl")); // bin/etcdctl sets the property
    }
    List<String> words = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    words.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
    return words;
  }

  private record Child(Process process, DataInputStream records, Path directory) {
    /// Returns null only if the child has succeeded: `revert` would delete the keys that an incomplete list lacks.
    @Nullable BackupRecord next() throws ToolException, IOException, InterruptedException {
      try {
        BackupRecord record = BackupRecord.read(records);
        if (record != null || process.waitFor() == 0) {
          return record;
        }
      } catch (EOFException truncated) {
        process.waitFor();
      }
      int status = process.exitValue();
      if (status == ExitStatus.ERROR || status == ExitStatus.BAD_ARGUMENTS) {
        throw new ToolException(status, ""); // the child has written its error
      }
      throw new ToolException(ExitStatus.ERROR, "cannot read the backup: etcdutl has ended with status " + status);
    }
  }

  /// Keeps the permit, so that the command waits in [#close] and dies of the signal instead of reporting a dead child.
  private void cleanUpAfterSignal() {
    closing.acquireUninterruptibly();
    cleanUp();
  }

  private synchronized void cleanUp() {
    for (Process child : children) {
      child.destroyForcibly().onExit().join();
    }
    delete(directory.toFile());
  }

  private void delete(File file) {
    for (File entry : Objects.requireNonNullElse(file.listFiles(), new File[0])) {
      delete(entry);
    }
    if (!file.delete() && file.exists()) {
      call.err().line("Warning: cannot delete " + file).flush();
    }
  }

  @Override
  public void close() throws IOException {
    closing.acquireUninterruptibly();
    cleanUp();
    interruption.close();
    closing.release();
    secrets.close();
  }
}
