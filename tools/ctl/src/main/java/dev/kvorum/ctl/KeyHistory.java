package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.RequestException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The history of the key range that a command names. With `--backup-url`, the revisions up to the end of the backup
/// come from the backup. All other revisions come from the server.
final class KeyHistory {
  /// An empty cluster has revision 1.
  private static final long FIRST_CHANGE = 2;

  /// The present time of this machine can be a little ahead of the member's.
  private static final long CLOCK_TOLERANCE_MILLIS = 2_000;

  private final Invocation call;
  private final Session session;
  private final Etcd etcd;
  private final KeyRange range;
  private final @Nullable BackupReader reader;
  private final ServerTimes times;
  private @Nullable BackupHistory backup;
  private boolean isOfAnotherCluster;
  private long lastRevision;

  /// The work of a command.
  interface Action {
    void run(KeyHistory history, UndoDisplay display) throws ToolException, IOException, InterruptedException;
  }

  private KeyHistory(Invocation call, Session session, Etcd etcd, KeyRange range, @Nullable BackupReader reader) {
    this.call = call;
    this.session = session;
    this.etcd = etcd;
    this.range = range;
    this.reader = reader;
    this.times = new ServerTimes(session);
  }

  /// @param needsServer false if a backup alone is enough for the action
  static void open(Invocation call, KeyRange range, boolean needsServer, Action action)
      throws ToolException, IOException, InterruptedException {
    boolean hasBackup = !call.text("backup-url").isEmpty();
    if (!hasBackup && !(call.text("backup-key-file").isEmpty() && call.text("backup-history").isEmpty())) {
      throw new ArgumentsException("--backup-key-file and --backup-history need --backup-url");
    }
    try (Session session = Session.open(call);
        Etcd etcd = Etcd.over(session.calls(), timeout(call));
        BackupReader reader = hasBackup ? new BackupReader(call, range) : null) {
      UndoDisplay display = new UndoDisplay(session.display(), call.number("value-bytes"));
      KeyHistory history = new KeyHistory(call, session, etcd, range, reader);
      history.connect(needsServer || !hasBackup);
      action.run(history, display);
    } catch (RequestException e) {
      throw Recipe.failure(e);
    }
  }

  static KeyRange range(Invocation call) throws ToolException {
    return range(call, call.truth("prefix"));
  }

  static KeyRange range(Invocation call, boolean isPrefix) throws ToolException {
    Bytes key = Bytes.of(NativeText.encode(call.words().getFirst()));
    if (isPrefix) {
      return key.isEmpty() ? KeyRange.all() : KeyRange.prefix(key);
    }
    if (key.isEmpty()) {
      throw new ArgumentsException("the key is empty; with --prefix, an empty key stands for all keys");
    }
    return KeyRange.of(key);
  }

  private static Duration timeout(Invocation call) {
    return Collections.max(List.of(Recipe.PATIENCE, call.flags().duration("command-timeout")));
  }

  /// The backup is listed first, so that a backup of this cluster cannot be ahead of the server's response.
  private void connect(boolean needsServer) throws ToolException, IOException, InterruptedException {
    List<BackupHistory> histories = reader == null ? List.of() : reader.histories();
    Message header = responseHeader(needsServer);
    long clusterId = header.number(Pb.ResponseHeader.CLUSTER_ID);
    lastRevision = header.number(Pb.ResponseHeader.REVISION);
    if (reader == null) {
      return;
    }
    BackupHistory chosen = BackupHistory.choose(histories, clusterId);
    backup = chosen;
    if (histories.size() > 1) {
      warn("reading " + chosen.name() + " of " + histories.size() + " timelines; --backup-history chooses another");
    }
    if (lastRevision == 0) {
      warn("the cluster does not answer. Reading only the backup " + chosen.name() + ", up to " + chosen.end());
    } else if (!chosen.isOf(clusterId)) {
      reportAnotherCluster(chosen, "this cluster has the ID " + HexFormat.of().toHexDigits(clusterId));
    } else if (chosen.lastRevision() > lastRevision) {
      reportAnotherCluster(chosen, "it reaches " + chosen.end() + ", and this cluster is at " + lastRevision);
    }
    if (lastRevision == 0 || isOfAnotherCluster) {
      lastRevision = chosen.lastRevision();
      times.disable();
    }
  }

  /// Reads the first key of the range, because the user may have no other permission.
  private Message responseHeader(boolean needsServer) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.RangeRequest.KEY, range.key().toByteArray());
    request.flag(Pb.RangeRequest.COUNT_ONLY, true);
    try {
      return session.ask("KV/Range", request).header();
    } catch (ToolException e) {
      if (needsServer) {
        throw e;
      }
      if (!e.text().equals(TimeoutFailure.TEXT)) {
        session.log(e);
      }
      return Message.EMPTY;
    }
  }

  /// Two clusters can have the same ID. But a key that has not changed since a revision must be in the backup of that
  /// revision.
  void checkSameCluster(long revision, @Nullable KeyValue past, @Nullable KeyValue current) throws ToolException {
    if (backup != null && current != null && current.modRevision() <= revision && !current.equals(past)) {
      String key = GoText.quote(NativeText.decode(current.key().toByteArray()));
      reportAnotherCluster(backup, "it disagrees with this cluster about " + key + " at revision " + revision);
    }
  }

  private void reportAnotherCluster(BackupHistory history, String evidence) throws ToolException {
    String finding = "the backup " + history.name() + " is of another cluster: " + evidence;
    if (call.text("backup-history").isEmpty()) {
      throw new ToolException(ExitStatus.ERROR, finding + ". To use it anyway, name it with --backup-history");
    }
    if (!isOfAnotherCluster) {
      warn(finding);
    }
    isOfAnotherCluster = true;
  }

  private void warn(String text) {
    call.out().flush();
    call.err().line("Warning: " + text).flush();
  }

  boolean isOfAnotherCluster() {
    return isOfAnotherCluster;
  }

  Session session() {
    return session;
  }

  Keys keys() {
    return etcd.keys();
  }

  /// The newest revision at the start of the command.
  long lastRevision() {
    return lastRevision;
  }

  /// A revision at which the range was as it was at `point`.
  long revisionAt(HistoryPoint point) throws ToolException, IOException, InterruptedException {
    return switch (point) {
      case HistoryPoint.Revision(long revision) -> reached(revision);
      case HistoryPoint.Time time -> {
        long millis = millisOf(time);
        long revision = TimeSearch.run(this, millis, boundsAt(millis));
        // A time of day can mean yesterday, and the user's zone can be another than they think.
        String when = ChangeTime.text(millis, ZoneId.systemDefault());
        call.err().line("--" + time.flag() + " is " + when + ", at revision " + revision + ".").flush();
        yield revision;
      }
    };
  }

  /// Unlike [#revisionAt], it accepts a time whose revision is not known exactly.
  ServerTimes.Bounds boundsAt(long millis) throws ToolException, IOException, InterruptedException {
    ServerTimes.Bounds bounds = times.revisionAt(millis);
    if (bounds == null && reader == null) {
      throw new ToolException(
          ExitStatus.BAD_FEATURE,
          "the server has no times, because it is etcd or an older Kvorum; give a revision, or add --backup-url");
    }
    return bounds == null
        ? new ServerTimes.Bounds(FIRST_CHANGE - 1, lastRevision)
        : new ServerTimes.Bounds(Math.min(bounds.lowest(), lastRevision), Math.min(bounds.highest(), lastRevision));
  }

  long millisOf(HistoryPoint.Time time) throws ToolException, IOException, InterruptedException {
    long nowMillis = times.nowMillis();
    long millis = time.millis(nowMillis, ZoneId.systemDefault());
    if (millis > nowMillis + CLOCK_TOLERANCE_MILLIS) {
      String now = ChangeTime.text(nowMillis, ZoneId.systemDefault());
      throw new ToolException(ExitStatus.ERROR, "--" + time.flag() + " is in the future; the time is " + now);
    }
    return millis;
  }

  long reached(long revision) throws ToolException {
    if (revision > lastRevision) {
      throw new ToolException(
          ExitStatus.ERROR, "revision " + revision + " is a future revision; the newest is " + lastRevision);
    }
    return revision;
  }

  KeyCursor currentKeys() throws ToolException, IOException, InterruptedException {
    return new KeyCursor(new ServerKeys(etcd.keys(), range, 0));
  }

  KeyCursor keysAt(long revision) throws ToolException, IOException, InterruptedException {
    if (reader != null && backup != null && revision <= backup.lastRevision()) {
      return reader.keysAt(backup, revision);
    }
    return new KeyCursor(new ServerKeys(etcd.keys(), range, revision));
  }

  /// Visits the revisions `from` to `to`, both included, until the visitor returns false.
  void changes(long from, long to, Predicate<HistoryEntry> visitor)
      throws ToolException, IOException, InterruptedException {
    long next = Math.max(from, FIRST_CHANGE);
    if (reader != null && backup != null && next <= backup.lastRevision()) {
      if (!reader.changes(backup, next, Math.min(to, backup.lastRevision()), visitor)) {
        return;
      }
      next = backup.lastRevision() + 1;
      if (next <= to && !call.text("backup-history").isEmpty()) {
        warn("the revisions from " + next + " on are the server's; after a restore, they do not continue this backup");
      }
    }
    new ServerChanges(session, etcd, range, times, visitor).read(next, to);
  }
}
