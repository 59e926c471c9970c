package dev.kvorum.utl;

import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.RestorePlan;
import dev.kvorum.cli.BackupRecord;
import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.NativeText;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeyScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/// The hidden command through which `etcdctl history`, `diff` and `revert` read a backup. It writes [BackupRecord]s.
final class BackupRecords {
  static final Command COMMAND =
      new Command(
              BackupRecord.COMMAND,
              "histories|keys|changes",
              "Reads a backup for etcdctl",
              Flag.text("url", "", "the backup's URL").required(),
              Flag.text("key-file", "", "the file with the keys of an encrypted backup"),
              Flag.text("history", "", "which backup at the URL"),
              Flag.text("key", "", "the start of the range, in hexadecimal"),
              Flag.text("range-end", "", "the end of the range, in hexadecimal"),
              Flag.number("from", 0, "the first revision of the changes"),
              Flag.number("to", 0, "the last revision of the changes, or the revision of the keys"))
          .taking(1, "histories", "keys", "changes");

  private static final int PAGE_BYTES = 1 << 20;
  private static final int PAGE_KEYS = 8_192;

  private BackupRecords() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException {
    try (BackupSource source = BackupSource.open(disk, call.text("url"), call.text("key-file"))) {
      if (call.words().contains("histories")) {
        writeHistories(source.catalogs(call.text("history")), call.out());
        return;
      }
      Catalog catalog = source.onlyCatalog(call.text("history"));
      KeyRange range = KeyRange.decode(bytes(call.text("key")), bytes(call.text("range-end")));
      try (TemporaryDirectory temporary = TemporaryDirectory.in(disk, "", call.terminal())) {
        Path db = temporary.path().resolve("db");
        if (call.words().contains("changes")) {
          new BackupChanges(catalog, range, call).write(disk, db);
          return;
        }
        try (Replay replay = replay(disk, db, catalog, call);
            KvView view = replay.machine().view()) {
          writeKeys(view, range, call.number("to"), call.out());
        }
      }
    }
  }

  private static Bytes bytes(String hex) {
    return Bytes.wrap(HexFormat.of().parseHex(hex));
  }

  private static void writeHistories(List<Catalog> catalogs, Output out) {
    for (Catalog catalog : catalogs) {
      List<Chain> spans = catalog.spans();
      if (!spans.isEmpty()) {
        long first = spans.getFirst().start().revision();
        Position end = spans.getLast().end();
        byte[] name = NativeText.encode(catalog.history().name());
        new BackupRecord(BackupRecord.Kind.HISTORY, first, end.revision(), end.timeMillis(), name).writeTo(out);
      }
    }
  }

  /// If the log does not lead to the revision, the next snapshot may still have the revision in its MVCC history.
  private static Replay replay(Disk disk, Path db, Catalog catalog, Invocation call) throws IOException {
    long revision = call.number("to");
    Moment moment = new Moment.AtRevision(revision);
    try (ReplayProgress progress = new ReplayProgress(disk, db, call.terminal())) {
      try {
        RestorePlan.chainsTo(moment, catalog);
      } catch (IOException notCovered) {
        Chain later = BackupChanges.chainFor(revision, catalog).orElseThrow(() -> notCovered);
        Replay replay = Replay.open(later, catalog, progress.workspace());
        try (KvView view = replay.machine().view()) {
          if (view.compactRevision() <= revision) {
            return replay;
          }
        }
        replay.close();
        throw notCovered;
      }
      return Replay.to(moment, catalog, progress.workspace());
    }
  }

  private static void writeKeys(KvView view, KeyRange range, long revision, Output out) throws IOException {
    KeyScan scan = new KeyScan(view, range, RangeOptions.LATEST.at(revision));
    while (scan.measure(view, PAGE_KEYS)) {
      // a scan must be measured before it is read
    }
    for (byte[][] page = scan.next(view, PAGE_BYTES); page.length > 0; page = scan.next(view, PAGE_BYTES)) {
      for (byte[] keyValue : page) {
        new BackupRecord(BackupRecord.Kind.PUT, revision, revision, 0, keyValue).writeTo(out);
      }
    }
  }
}
