package dev.kvorum.utl;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.TimeText;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `backup restore` and `backup export`: one moment of a backup, as a data directory or as a snapshot file.
final class BackupRestore {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRestore.class);

  private BackupRestore() {}

  static void toDirectory(Disk disk, Invocation call) throws IOException, ToolException {
    Moment moment = moment(call);
    long bump = call.number("bump-revision");
    if (call.flags().isGiven("mark-compacted") && (bump != 0) != call.truth("mark-compacted")) {
      throw badArguments("--mark-compacted and --bump-revision go together; --bump-revision=0 turns both off");
    }
    try (BackupSource source = BackupSource.open(disk, call.words().getFirst(), call.text("key-file"))) {
      Restore.Source state =
          db -> {
            Catalog catalog = source.catalogFor(call.text("history"), moment);
            long revision = replay(disk, call, catalog, moment, db).revision();
            if (bump > 0) {
              checkBump(source, call.text("history").isEmpty() ? null : catalog.history(), revision, bump);
            }
          };
      new Restore(disk, call).restore(source.url().toString(), state);
    }
  }

  static void toSnapshot(Disk disk, Invocation call) throws IOException, ToolException {
    Moment moment = moment(call);
    Path target = Database.path(call.words().get(1)).toAbsolutePath();
    if (disk.exists(target)) {
      throw new IOException(target + " exists");
    }
    Path directory = Objects.requireNonNull(target.getParent());
    if (!disk.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory");
    }
    try (BackupSource source = BackupSource.open(disk, call.words().getFirst(), call.text("key-file"));
        TemporaryDirectory temporary = TemporaryDirectory.in(disk, directory)) {
      Path db = temporary.path().resolve("db");
      Position position = replay(disk, call, source.catalogFor(call.text("history"), moment), moment, db);
      SnapshotFile draft = new SnapshotFile(temporary.path().resolve("snapshot"), false);
      draft.saveFrom(disk, db);
      disk.rename(draft.path(), target);
      disk.syncDirectory(directory);
      call.out().line("Snapshot of revision " + position.revision() + " saved at " + target);
    }
  }

  private static Position replay(Disk disk, Invocation call, Catalog catalog, Moment moment, Path db)
      throws IOException {
    Position position;
    boolean hasAlarm;
    try (ReplayProgress progress = new ReplayProgress(disk, db, call.terminal());
        Replay replay = Replay.to(moment, catalog, progress.workspace())) {
      position = replay.position();
      hasAlarm = replay.machine().alarms().anyRaised();
    }
    LOG.atInfo()
        .addKeyValue("history", catalog.history().name())
        .addKeyValue("revision", position.revision())
        .addKeyValue("index", position.index())
        .addKeyValue("time", position.time())
        .log("replayed the backup");
    if (hasAlarm) {
      LOG.warn("this moment has an alarm; the new cluster refuses writes until `etcdctl alarm disarm`");
    }
    return position;
  }

  /// Another history may be an earlier restore, whose revisions the clients have seen. It may also be unrelated.
  ///
  /// @param named null if the operator has named no history. All of them are then known to be related
  private static void checkBump(BackupSource source, @Nullable History named, long revision, long bump)
      throws IOException {
    long relatedDistance = 0;
    for (History history : History.all(source.store(), source.keys())) {
      ObjectName tail = history.tail();
      long distance = tail == null ? 0 : tail.end().revision() - revision;
      if (named == null || history.equals(named)) {
        relatedDistance = Math.max(relatedDistance, distance);
      } else if (distance >= bump) {
        LOG.atWarn()
            .addKeyValue("history", history.name())
            .addKeyValue("revisions-ahead", distance)
            .log("another cluster at this URL has higher revisions; if its clients move here, raise --bump-revision");
      }
    }
    if (relatedDistance >= bump) {
      throw new IOException(
          "the cluster has made " + relatedDistance + " more revisions; raise --bump-revision above that");
    }
  }

  private static Moment moment(Invocation call) throws ToolException {
    boolean hasRevision = call.flags().isGiven("revision");
    if (!call.flags().isGiven("time")) {
      return hasRevision ? new Moment.AtRevision(call.number("revision")) : new Moment.Latest();
    }
    if (hasRevision) {
      throw badArguments("give either --revision or --time");
    }
    try {
      return new Moment.AtTime(TimeText.parse(call.text("time")));
    } catch (ParseException e) {
      throw badArguments("--time needs a date, a time and a zone, as in 2026-03-01T14:30:00Z: " + e.getMessage());
    }
  }

  private static ToolException badArguments(String message) {
    return new ToolException(ExitStatus.BAD_ARGUMENTS, message);
  }
}
