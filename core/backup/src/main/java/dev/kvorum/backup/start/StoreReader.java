package dev.kvorum.backup.start;

import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.backup.restore.HistoryOrigin;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.RestorePlan;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.env.Disk;
import dev.kvorum.env.GoQuote;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.BackupAccess.Listing;
import dev.kvorum.member.bootstrap.BackupAccess.Timeline;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.StateInventory;
import dev.kvorum.state.keys.TooManyKeysException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [BackupAccess] of a member's own store.
///
/// @param threads see [Workspace]
public record StoreReader(Disk disk, MemberConfig config, BackupTarget target, Executor threads)
    implements BackupAccess {
  @Override
  public void describe(MemberSettings.Builder settings) {
    settings.setBackupUrlHash(target.urlHash()).addAllBackupKeyIds(target.keys().ids());
  }

  @Override
  public long intervalNanos() {
    return target.options().intervalNanos();
  }

  @Override
  public Listing list(Progress progress) throws IOException {
    target.store().requirePresent();
    List<History> all = History.all(target.store(), target.keys());
    long markedId = markedId();
    List<Timeline> timelines = new ArrayList<>();
    for (History history : all) {
      progress.report("listing the timeline " + history.name());
      HistoryEnd end = HistoryEnd.read(history);
      if (end != null) {
        timelines.add(timeline(HistoryOrigin.read(end), all, markedId));
      }
    }
    Stream<Long> reserved = new ReservedRevisions(target.store()).read().stream();
    long highest = Stream.concat(reserved, timelines.stream().map(Timeline::revision)).reduce(0L, Math::max);
    return new Listing(timelines, highest);
  }

  private Timeline timeline(HistoryOrigin origin, List<History> all, long markedId) {
    HistoryEnd end = origin.end();
    SegmentHeader header = origin.header();
    long idleMillis = Math.max(header.getIdleMillis(), TimeUnit.NANOSECONDS.toMillis(target.options().idleNanos()));
    return new Timeline(
        end.history().name(), end.history().clusterId(), end.id(), end.last().index(), end.revision(),
        origin.writtenAtMillis(), idleMillis, header.getOwner().getPeerUrlsList(),
        all.stream().filter(origin::isAfter).map(History::name).toList(), header.getLineage().getBeganEmpty(),
        end.history().id() == markedId);
  }

  private long markedId() throws IOException {
    return new MemberDirectory(disk, config).backupHistoryId().first();
  }

  @Override
  public @Nullable Point end(ClusterCommand command, List<Long> clusterIds) throws IOException {
    for (History history : historiesFor(command, clusterIds)) {
      HistoryEnd end = HistoryEnd.read(history);
      if (end != null && end.hasSnapshot()) {
        return point(history, end.last().end(), lastTerm(history, end.last().index()), 0);
      }
    }
    return null;
  }

  /// Passes over the segments of an idle cluster, which have no entries.
  private static long lastTerm(History history, long lastIndex) throws IOException {
    for (String directory : history.logDirectories().reversed()) {
      for (ObjectName name : history.objectsIn(directory).descendingKeySet()) {
        if (name.index() < lastIndex) {
          return 0;
        } else if (name.index() == lastIndex && name.hasEntries()) {
          ByteBuffer records = history.readSegment(name).records().duplicate();
          LogRecord record = LogRecord.next(records);
          while (records.hasRemaining()) {
            record = LogRecord.next(records);
          }
          return record.entry().term();
        }
      }
    }
    return 0;
  }

  @Override
  public Point find(ClusterCommand command, List<Long> clusterIds) throws IOException {
    List<String> misses = new ArrayList<>();
    for (History history : historiesFor(command, clusterIds)) {
      Catalog catalog = Catalog.read(history);
      Chain chain;
      try {
        chain = RestorePlan.chainsTo(momentOf(command), catalog).getFirst();
      } catch (IOException notCovered) {
        misses.add("in " + history.name() + ", " + notCovered.getMessage());
        continue;
      }
      if (!chain.segments().isEmpty()) {
        history.readHeader(chain.segments().getLast()); // shows a wrong key
      }
      return point(history, chain.end(), 0, catalog.objects().getOrDefault(chain.snapshot(), 0L));
    }
    throw new IOException(
        (misses.isEmpty() ? "the store has no history of this cluster" : String.join("; ", misses)) + listing());
  }

  @Override
  public void write(ClusterCommand command, String name, Path database, long keyBytesMax, Progress progress)
      throws IOException {
    Workspace.Listener listener =
        new Workspace.Listener() {
          @Override
          public void unpacked() throws IOException {
            StateInventory.read(disk, database, keyBytesMax / 2, keyBytesMax);
          }

          @Override
          public void applied(LogRecord record, ApplyOutcome outcome) throws IOException {
            if (record.index() % 1_024 == 0) {
              progress.report("replaying the backup, at revision " + outcome.revision());
            }
          }

          @Override
          public void keysTake(long bytes) throws IOException {
            if (bytes > keyBytesMax) {
              throw new TooManyKeysException(keyBytesMax, bytes);
            }
          }
        };
    progress.report("reading the backup");
    Catalog catalog = Catalog.read(named(name).getFirst());
    Replay.to(momentOf(command), catalog, new Workspace(disk, database, threads, listener)).close();
  }

  @Override
  public void reserve(long revision, String source) throws IOException {
    new ReservedRevisions(target.store()).add(revision, source);
  }

  private static Moment momentOf(ClusterCommand command) {
    if (command.getRevision() != 0) {
      return new Moment.AtRevision(command.getRevision());
    }
    return command.getTimeMillis() != 0 ? new Moment.AtTime(command.getTimeMillis()) : new Moment.Latest();
  }

  private static Point point(History history, Position at, long term, long bytes) {
    return new Point(history.name(), history.clusterId(), at.index(), term, at.revision(), at.time(), bytes);
  }

  private List<History> historiesFor(ClusterCommand command, List<Long> clusterIds) throws IOException {
    return command.getHistory().isEmpty() ? historiesOf(clusterIds) : named(command.getHistory());
  }

  /// In the order of the IDs. A clone has the ID of its original, so the member's marker decides between them.
  private List<History> historiesOf(List<Long> clusterIds) throws IOException {
    target.store().requirePresent();
    List<History> all = History.all(target.store(), target.keys());
    long marked = markedId();
    List<History> found = new ArrayList<>();
    for (long clusterId : clusterIds) {
      List<History> same = all.stream().filter(each -> each.clusterId() == clusterId).toList();
      if (same.size() == 1) {
        found.addAll(same);
      } else if (same.size() > 1) {
        same.stream().filter(each -> each.id() == marked).forEach(found::add);
        if (found.isEmpty()) {
          throw new IOException("the store has several histories of this cluster" + listing());
        }
      }
    }
    return found;
  }

  private List<History> named(String name) throws IOException {
    List<History> found =
        History.all(target.store(), target.keys()).stream().filter(each -> each.name().equals(name)).toList();
    if (found.isEmpty()) {
      throw new IOException("the store has no history " + GoQuote.of(name) + listing());
    }
    return found;
  }

  private String listing() throws IOException {
    List<String> names = History.all(target.store(), target.keys()).stream().map(History::name).toList();
    return names.isEmpty() ? "" : "; `etcdctl cluster restore --history` takes one of " + String.join(", ", names);
  }
}
