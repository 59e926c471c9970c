package dev.kvorum.utl;

import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `backup list`: one row for each span that can be restored. It reads only names, and so needs no key.
final class BackupList {
  private BackupList() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException {
    Format format = call.flags().isGiven("write-out") ? Format.of(call) : Format.TABLE;
    List<List<Format.Item>> rows = new ArrayList<>();
    try (BackupSource source = BackupSource.open(disk, call.words().getFirst(), "")) {
      for (Catalog catalog : source.catalogs(call.text("history"))) {
        if (catalog.chains().isEmpty()) {
          call.err().line(catalog.history().name() + " has no snapshot");
        }
        for (Chain span : catalog.spans()) {
          rows.add(row(catalog, span));
          String gap = catalog.gapAfter(span);
          if (gap != null) {
            call.err().line("after revision " + span.end().revision() + ": " + gap);
          }
        }
      }
      if (rows.isEmpty()) {
        throw new IOException("nothing at " + source.url() + " can be restored");
      }
    }
    format.writeRows(rows, call);
  }

  private static List<Format.Item> row(Catalog catalog, Chain span) {
    long snapshots = 0;
    long bytes = 0;
    for (Map.Entry<ObjectName, Long> object : catalog.objects().tailMap(span.snapshot()).entrySet()) {
      if (object.getKey().index() > span.end().index()) {
        break;
      }
      snapshots += object.getKey().kind() == ObjectName.Kind.SNAPSHOT ? 1 : 0;
      bytes += object.getValue();
    }
    String name = catalog.history().name();
    return List.of(
        new Format.Item("history", "History", "history", name, name),
        new Format.Item("from revision", "From revision", "fromRevision", span.start().revision()),
        new Format.Item("to revision", "To revision", "toRevision", span.end().revision()),
        new Format.Item("from time", "From time", "fromTime", span.start().time(), span.start().time()),
        new Format.Item("to time", "To time", "toTime", span.end().time(), span.end().time()),
        new Format.Item("snapshots", "Snapshots", "snapshots", snapshots),
        new Format.Item("size", "Size", "size", ByteSize.text(bytes), bytes));
  }
}
