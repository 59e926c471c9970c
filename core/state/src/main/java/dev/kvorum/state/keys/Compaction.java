package dev.kvorum.state.keys;

import dev.kvorum.env.Invariant;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendCommit;
import dev.kvorum.state.backend.KeepCheck;
import dev.kvorum.state.backend.RevisionMarks;
import dev.kvorum.state.backend.RevisionSweep;
import dev.kvorum.state.backend.WriteBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The carrying out of one accepted compaction, in steps between which both loops serve others.
///
/// ```
///  apply loop     compactIndexStep … true ─┐                       ┌▶ compacted(c, commit) ─┐
///  backend loop                            └▶ c.backendStep(1000) ─┘      … until done      └▶ c.backendStep …
/// ```
/// The index goes first: it shrinks at once, and then says which revisions of the file to visit and to keep. The
/// file's part must not begin before the batch that records the compaction as scheduled is durable ([#isReady]).
public final class Compaction {
  /// Bounds the memory of the marks. A history with more revisions for each key has marks that stand for several.
  private static final int MARKS_PER_KEY = 16;

  private static final int MARKS_MIN = 1 << 20;

  private final Backend backend;
  private final long previousRevision;
  private final long revision;
  private final boolean isResumed;

  // Apply loop; what the backend loop needs of it is handed over with each step.
  private @Nullable WriteBatch scheduled;
  private byte @Nullable [] nextKey = new byte[0];
  private boolean finished;
  private final RevisionMarks dropped;
  private final RevisionSweep sweep;
  private @Nullable KeepCheck keep;

  /// @param scheduled the batch that records it; null when the file has it
  Compaction(Backend backend, long previousRevision, long revision, int keyCount, @Nullable WriteBatch scheduled) {
    this.backend = backend;
    this.previousRevision = previousRevision;
    this.revision = revision;
    this.isResumed = scheduled == null;
    int marksMax = Math.clamp((long) MARKS_PER_KEY * keyCount, MARKS_MIN, Integer.MAX_VALUE / 2);
    this.dropped = new RevisionMarks(previousRevision, marksMax);
    this.sweep = new RevisionSweep(dropped, revision, true);
    this.scheduled = scheduled;
  }

  public long revision() {
    return revision;
  }

  public long previousRevision() {
    return previousRevision;
  }

  /// Whether a stop has interrupted it.
  public boolean isResumed() {
    return isResumed;
  }

  /// Apply loop. Whether [#backendStep] may be called.
  public boolean isReady() {
    return isIndexDone() && scheduled == null && !finished;
  }

  /// Apply loop. Whether nothing is left to do.
  public boolean isFinished() {
    return finished;
  }

  /// Whether the index may have lost a revision to this compaction.
  boolean hasBegun() {
    return nextKey == null || nextKey.length > 0;
  }

  boolean isIndexDone() {
    return nextKey == null;
  }

  /// Apply loop: compacts up to `leavesMax` leaves of the index.
  void indexStep(KeyIndex index, int leavesMax) {
    for (int i = 0; i < leavesMax && nextKey != null; i++) {
      nextKey = index.compactLeaf(nextKey, revision, dropped);
    }
    if (nextKey == null) {
      look(index.view());
    }
  }

  /// Apply loop: refreshes the index view that the backend loop queries, so that no old index stays in memory.
  private void look(IndexView index) {
    keep = index.keepCheck(revision, true);
  }

  /// Apply loop: notes that a batch has become durable.
  void durable(@Nullable WriteBatch batch) {
    if (batch != null && batch == scheduled) {
      scheduled = null;
    }
  }

  /// Apply loop, after a step's commit was installed. @return `hashes` with what the step adds to them
  CompactionHashes stepped(KeyIndex index, CompactionHashes hashes) {
    if (!sweep.isFinished()) {
      look(index.view());
      return hashes.withDeleted(revision, sweep.deletedOldRows(), index.keyCount());
    }
    finished = true;
    // A resumed compaction has not seen the rows that were deleted before the stop.
    return isResumed ? hashes : hashes.withFinished(previousRevision, revision, sweep.newRows());
  }

  /// Backend loop: looks at the next `scanMax` revisions of the file, deletes those not kept, commits.
  ///
  /// @return what [KvStore#compacted] is to be given; null while a defragmentation is under way: try again later
  /// @throws IOException final: the member must stop
  public @Nullable BackendCommit backendStep(int scanMax) throws IOException {
    KeepCheck check = keep;
    if (check == null || sweep.isFinished()) {
      throw Invariant.unreachable("a compaction is stepped that is not ready");
    }
    return backend.compact(sweep, check, scanMax);
  }

  /// Revisions deleted from the file so far.
  public long deleted() {
    return sweep.deleted();
  }

  /// Revisions read from the file so far.
  long visited() {
    return sweep.visited();
  }
}
