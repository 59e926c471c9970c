package dev.kvorum.utl;

import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.cli.BackupRecord;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Terminal;
import dev.kvorum.env.Disk;
import dev.kvorum.env.NativeText;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.EventBatch;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.StoredKv;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes the changes of a key range in a backup, oldest first. The log has changes with their times. Where there is no
/// log, the MVCC history of the next snapshot has changes without times. The remaining revisions are gaps.
final class BackupChanges implements Workspace.Listener {
  private static final int BATCH_ROWS = 32;

  private final Catalog catalog;
  private final KeyRange range;
  private final Terminal terminal;
  private final long lastRevision;
  private long nextRevision;

  BackupChanges(Catalog catalog, KeyRange range, Invocation call) {
    this.catalog = catalog;
    this.range = range;
    this.terminal = call.terminal();
    this.nextRevision = call.number("from");
    this.lastRevision = call.number("to");
  }

  /// The newest chain whose log has the revision, or else the first chain after the revision.
  static Optional<Chain> chainFor(long revision, Catalog catalog) {
    return catalog.chains().reversed().stream()
        .filter(chain -> chain.start().revision() < revision && revision <= chain.end().revision())
        .findFirst()
        .or(() -> catalog.chains().stream().filter(chain -> chain.start().revision() >= revision).findFirst());
  }

  void write(Disk disk, Path db) throws IOException {
    String gapReason = null;
    while (nextRevision <= lastRevision) {
      Chain chain =
          chainFor(nextRevision, catalog)
              .orElseThrow(() -> new IOException("the backup ends before revision " + nextRevision))
              .until(end -> end.revision() >= lastRevision);
      try (Replay replay = open(chain, disk, db)) {
        try (KvView view = replay.machine().view()) {
          writeGap(view, gapReason);
          writeSnapshotHistory(view);
        }
        replay.applyUntil(new Moment.AtRevision(lastRevision));
      }
      nextRevision = chain.end().revision() + 1;
      gapReason = catalog.gapAfter(chain);
    }
  }

  /// Progress is shown only here, because it would mix with the changes on a terminal.
  private Replay open(Chain chain, Disk disk, Path db) throws IOException {
    terminal.out().flush();
    try (ReplayProgress progress = new ReplayProgress(disk, db, terminal)) {
      progress.unpacking(chain);
      return Replay.open(chain, catalog, new Workspace(disk, db, progress.workspace().threads(), this));
    }
  }

  /// For a single key, the put that has survived the compaction follows the gap.
  private void writeGap(KvView view, @Nullable String reason) throws IOException {
    if (view.compactRevision() <= nextRevision) {
      return;
    }
    long end = Math.min(lastRevision, view.compactRevision() - 1);
    byte[] text = NativeText.encode("not in the backup" + (reason == null ? "" : ": " + reason));
    new BackupRecord(BackupRecord.Kind.GAP, nextRevision, end, 0, text).writeTo(terminal.out());
    byte[] kept = range.isSingle() ? view.get(range.start(), view.compactRevision()) : null;
    if (kept != null) {
      long revision = StoredKv.decode(kept).modRevision();
      if (nextRevision <= revision && revision <= end) {
        new BackupRecord(BackupRecord.Kind.PUT, revision, revision, 0, kept).writeTo(terminal.out());
      }
    }
    nextRevision = end + 1;
  }

  private void writeSnapshotHistory(KvView view) throws IOException {
    while (nextRevision <= Math.min(lastRevision, view.currentRevision())) {
      EventBatch batch = view.events(nextRevision, lastRevision, BATCH_ROWS, range::contains);
      batch.events().forEach(event -> writeEvent(event, 0));
      nextRevision = batch.nextRevision();
    }
  }

  @Override
  public void read(Segment segment) {
    terminal.out().flush();
  }

  @Override
  public void applied(LogRecord record, ApplyOutcome outcome) {
    if (outcome.revision() >= nextRevision) {
      for (Event event : outcome.events()) {
        if (range.contains(event.key())) {
          writeEvent(event, record.isLate() ? 0 : record.timeMillis());
        }
      }
    }
  }

  private void writeEvent(Event event, long timeMillis) {
    BackupRecord.Kind kind = event.type() == Event.Type.PUT ? BackupRecord.Kind.PUT : BackupRecord.Kind.DELETE;
    new BackupRecord(kind, event.main(), event.main(), timeMillis, event.kv()).writeTo(terminal.out());
  }
}
