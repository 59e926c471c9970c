package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.backup.format.WrongKeyException;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.store.FileStreams;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Builds a past state in a database file: it unpacks a snapshot and applies the log. The result of each entry is
/// compared with the recorded one. The file is not synced.
public final class Replay implements AutoCloseable {
  private final Catalog catalog;
  private final Chain chain;
  private final Workspace workspace;
  private final OfflineState state;
  private Position position;

  private Replay(Catalog catalog, Chain chain, Workspace workspace, OfflineState state) {
    this.catalog = catalog;
    this.chain = chain;
    this.workspace = workspace;
    this.state = state;
    this.position = chain.start();
  }

  /// The state of `moment`. A damaged snapshot is passed over if an older one leads there, too.
  public static Replay to(Moment moment, Catalog catalog, Workspace workspace) throws IOException {
    List<Chain> chains = RestorePlan.chainsTo(moment, catalog);
    if (moment instanceof Moment.AtTime(long millis)) {
      ClockCheck.run(catalog, chains.getFirst(), millis);
    }
    Replay replay = openFirstIntact(chains, catalog, workspace);
    try {
      replay.applyUntil(moment);
      return replay;
    } catch (DamagedObjectException e) {
      replay.close();
      throw new DamagedObjectException(e.getMessage() + "; the nearest earlier moment is " + replay.position);
    } catch (IOException | RuntimeException e) {
      replay.close();
      throw e;
    }
  }

  private static Replay openFirstIntact(List<Chain> chains, Catalog catalog, Workspace workspace) throws IOException {
    for (Chain chain : chains.subList(0, chains.size() - 1)) {
      try {
        return open(chain, catalog, workspace);
      } catch (DamagedObjectException e) {
        workspace.listener().skipped(e);
      }
    }
    return open(chains.getLast(), catalog, workspace);
  }

  /// The state of the chain's snapshot.
  public static Replay open(Chain chain, Catalog catalog, Workspace workspace) throws IOException {
    History history = catalog.history();
    ObjectName snapshot = chain.snapshot();
    workspace.listener().unpacking(chain);
    workspace.disk().delete(workspace.file());
    try (DiskFile file = workspace.disk().open(workspace.file(), Disk.OpenMode.CREATE_NEW)) {
      history.read(snapshot, FileStreams.writing(file));
    }
    OfflineState state;
    try {
      workspace.listener().unpacked();
      state = new OfflineState(workspace, leaseTtlMinSeconds(chain, history));
    } catch (CorruptionException e) {
      throw history.damaged(snapshot, "is not a valid database: " + e.what());
    }
    StateMachine machine = state.machine();
    if (machine.keys().currentRevision() != chain.start().revision()
        || machine.applier().appliedIndex() < snapshot.index()) {
      state.close();
      throw history.damaged(snapshot, "has the content of another snapshot");
    }
    return new Replay(catalog, chain, workspace, state);
  }

  private static long leaseTtlMinSeconds(Chain chain, History history) throws IOException {
    ObjectName first = chain.segments().stream().filter(ObjectName::hasEntries).findFirst().orElse(null);
    try {
      return first == null ? 0 : history.readHeader(first).getLeaseTtlMinSeconds();
    } catch (DamagedObjectException | WrongKeyException e) {
      return 0; // the replay stops at this segment
    }
  }

  /// Applies the chain, and stops at `moment` in its last segment. Call it once.
  public void applyUntil(Moment moment) throws IOException {
    apply(
        record ->
            switch (moment) {
              case Moment.Latest() -> false;
              case Moment.AtRevision(long revision) -> machine().keys().currentRevision() >= revision;
              case Moment.AtTime(long millis) -> isAfter(record, millis);
            });
    if (moment instanceof Moment.AtRevision(long revision) && machine().keys().currentRevision() != revision) {
      ObjectName last = chain.segments().isEmpty() ? chain.snapshot() : chain.segments().getLast();
      throw catalog.history().damaged(last, "does not lead to the revision that its name says");
    }
  }

  private boolean isAfter(LogRecord record, long millis) throws IOException {
    Position before = chain.positionAfter(chain.segments().size() - 1);
    if (record.timeMillis() <= millis || !record.isLate() || millis == before.timeMillis()) {
      return record.timeMillis() > millis;
    }
    if (OfflineState.proposalOf(record.entry()) == null) {
      return false;
    }
    throw new IOException(
        "a member has restarted, so the backup lacks the times of the writes between " + before + " and " + chain.end()
            + ". Choose by revision");
  }

  @FunctionalInterface
  interface Limit {
    boolean excludes(LogRecord record) throws IOException;
  }

  /// @param limit asked before each record of the last segment
  void apply(Limit limit) throws IOException {
    List<ObjectName> needed =
        chain.segments().stream().filter(name -> name.hasEntries() && name.index() > position.index()).toList();
    SegmentReader reader = new SegmentReader(catalog, needed, workspace.threads());
    while (reader.hasNext()) {
      Segment segment = reader.next();
      workspace.listener().read(segment);
      apply(segment, segment.name().equals(chain.segments().getLast()) ? limit : record -> false);
    }
    state.commit();
  }

  private void apply(Segment segment, Limit limit) throws IOException {
    ByteBuffer records = recordsAfterPosition(segment);
    while (records.hasRemaining()) {
      LogRecord record = LogRecord.next(records);
      if (limit.excludes(record)) {
        return;
      }
      ApplyOutcome outcome = state.apply(record);
      if (outcome != null) {
        requireRecorded(outcome, record, segment);
        workspace.listener().applied(record, outcome);
      }
      position = new Position(record.index(), 0, machine().keys().currentRevision(), record.timeMillis());
      state.commitIfDue();
      workspace.listener().keysTake(machine().keyBytes());
    }
    position = segment.name().end().at(position.timeMillis());
  }

  private ByteBuffer recordsAfterPosition(Segment segment) throws IOException {
    ByteBuffer records = segment.records().duplicate();
    LogRecord reached = null;
    for (long index = segment.name().afterIndex(); index < position.index(); index++) {
      reached = LogRecord.next(records);
    }
    ObjectName previous = segment.previous();
    Position link = reached != null ? reached.position() : previous == null ? null : previous.end();
    if (link == null || !link.matches(position)) {
      throw catalog.history().damaged(segment.name(), "continues the log of another cluster");
    }
    return records;
  }

  private void requireRecorded(ApplyOutcome outcome, LogRecord record, Segment segment) throws IOException {
    boolean isSame = outcome.revision() == record.revision() && LogRecord.hashOf(outcome.changes()) == record.hash();
    if (!isSame && record.revision() != LogRecord.UNKNOWN) {
      throw catalog.history().damaged(
          segment.name(), "records another result of entry " + record.index() + " than the replay has");
    }
  }

  /// The last entry that was applied, or the snapshot.
  public Position position() {
    return position;
  }

  /// For reading, on the replay's thread.
  public StateMachine machine() {
    return state.machine();
  }

  @Override
  public void close() throws IOException {
    state.close();
  }
}
