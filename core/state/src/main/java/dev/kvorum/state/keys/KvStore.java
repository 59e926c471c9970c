package dev.kvorum.state.keys;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendCommit;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.MetaKey;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.backend.WriteBatch;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The keys, with all their revisions since the last compaction: etcd's MVCC store.
///
/// Owned by the apply loop, which changes it in transactions ([#begin]), and shows the outcome to readers by
/// [#publish], once per batch of entries. Any thread reads through [#view].
///
/// A revision is one past the last; the store of an empty file is at 1. Where the bytes lie: [Backend].
///
/// ```java
/// KvTxn txn = store.begin();
/// txn.put(key, value, 0);
/// TxnResult result = txn.end();
/// store.publish();
/// try (KvView view = store.view()) { view.get(key, 0); }
/// ```
public final class KvStore implements AutoCloseable {
  private static final long FIRST_REVISION = 1;

  /// Each put can copy a leaf, and the published view keeps the original in memory.
  private static final int PUTS_PER_VIEW = 4096;

  private final Backend backend;
  private final LeaseBinding leases;
  private final KeyIndex index;
  private final IndexOrigin indexOrigin;
  private final int changesHeldMax;
  private final Queue<Compaction> compactions = new ConcurrentLinkedQueue<>();
  private CompactionHashes hashes = CompactionHashes.NONE;
  private long currentRevision;
  private long compactRevision;
  private long changeCount;
  private int unpublishedPuts;
  private @Nullable KvTxn open;
  private @Nullable IndexFileWriter saving;
  private volatile @Nullable KvView view;

  private KvStore(Backend backend, LeaseBinding leases, int changesHeldMax, Restore.Result restored) {
    this.backend = backend;
    this.leases = leases;
    this.changesHeldMax = changesHeldMax;
    this.index = restored.index();
    this.indexOrigin = restored.origin();
    this.changeCount = indexOrigin.recordsIndexed();
    long scheduled = restored.scheduledCompactRevision();
    this.compactRevision = restored.finishedCompactRevision();
    this.currentRevision =
        Math.max(Math.max(FIRST_REVISION, restored.lastRevision()), Math.max(compactRevision, scheduled));
    if (scheduled > compactRevision) {
      compactions.add(new Compaction(backend, compactRevision, scheduled, index.keyCount(), null));
      compactRevision = scheduled;
    }
    publish();
  }

  /// Rebuilds the index from what `backend` has committed, and resumes an interrupted compaction.
  ///
  /// @param leases is told of each key that is attached to a lease
  /// @param changesHeldMax a transaction with more changes does not keep them in memory as events
  /// @param helpers may read parts of the file in parallel; they need not run at all
  public static KvStore open(Backend backend, LeaseBinding leases, int changesHeldMax, Executor helpers)
      throws IOException {
    return open(backend, leases, changesHeldMax, helpers, null, Long.MAX_VALUE);
  }

  /// The same, but takes the index from `indexFile` if that file exists and fits the db.
  ///
  /// @throws TooManyKeysException if the keys and the leases need more than `bytesMax` of the heap
  public static KvStore open(
      Backend backend, LeaseBinding leases, int changesHeldMax, Executor helpers, @Nullable IndexFile indexFile,
      long bytesMax)
      throws IOException {
    long leaseBytes = leases.heapBytes();
    Restore.Result restored;
    try {
      restored = Restore.from(backend, leases, helpers, indexFile, bytesMax - leaseBytes);
    } catch (TooManyKeysException e) {
      throw new TooManyKeysException(bytesMax, e.neededBytes() + leaseBytes);
    }
    attach(restored.index(), leases, bytesMax);
    return new KvStore(backend, leases, changesHeldMax, restored);
  }

  private static void attach(KeyIndex index, LeaseBinding leases, long bytesMax) throws TooManyKeysException {
    IndexView.Walk walk = index.peek().walk(KeyRange.from(Bytes.EMPTY));
    while (walk.next()) {
      if (walk.lease() != 0) {
        leases.attach(walk.lease(), walk.key());
        if (leases.heapBytes() > bytesMax - index.heapBytes()) {
          throw new TooManyKeysException(bytesMax, leases.heapBytes() + 2 * index.heapBytes());
        }
      }
    }
  }

  // ---- Any thread ----

  /// The last published view. The caller must close it.
  ///
  /// @throws EtcdException `STOPPED`, when the store is closed
  public KvView view() {
    while (true) {
      KvView current = view;
      if (current == null) {
        throw EtcdException.of(EtcdError.STOPPED);
      }
      if (current.tryRetain()) {
        return current;
      }
    }
  }

  // ---- Apply loop ----

  /// Begins a write transaction; the one before has ended.
  public KvTxn begin() {
    Invariant.check(open == null, "a transaction begins inside another");
    KvTxn txn = new KvTxn(this, currentRevision);
    open = txn;
    return txn;
  }

  void ended(long revision, int changes) {
    changeCount += changes;
    open = null;
    currentRevision = revision;
  }

  /// Publishes what has been applied, committed and compacted to readers.
  public void publish() {
    Invariant.check(open == null, "published inside a transaction");
    replaceView(state(currentRevision, index.view(), false));
  }

  void beforePut(KvTxn underway) {
    if (++unpublishedPuts > PUTS_PER_VIEW) {
      publishBefore(underway);
    }
  }

  /// Publishes the revision before `underway` with the current index, so that the older index nodes can be freed.
  void publishBefore(KvTxn underway) {
    Invariant.check(open == underway, "a transaction that is over shows what was before it");
    cancelSaving();
    replaceView(state(underway.beginRevision(), index.view(), true));
  }

  private void replaceView(KvState state) {
    unpublishedPuts = 0;
    KvView old = view;
    view = new KvView(state);
    if (old != null) {
      old.release();
    }
  }

  /// The apply loop's view, including unpublished changes. Valid until the next change.
  KvState state(long revision) {
    return state(revision, index.peek(), false);
  }

  /// The same as a view that later changes do not affect. It is not published.
  KvView viewAt(long revision) {
    return new KvView(state(revision, index.view(), false));
  }

  private KvState state(long revision, IndexView keys, boolean indexIsAhead) {
    return new KvState(keys, indexIsAhead, backend.pending(), backend.read(), revision, compactRevision, hashes);
  }

  int changesHeldMax() {
    return changesHeldMax;
  }

  /// The heap size of the keys and their revisions, without the records.
  public long heapBytes() {
    return index.leafBytes();
  }

  KeyIndex index() {
    return index;
  }

  WriteBatch batch() {
    return backend.batch();
  }

  LeaseBinding leases() {
    return leases;
  }

  public long currentRevision() {
    return currentRevision;
  }

  /// -1 when nothing was ever compacted.
  public long compactRevision() {
    return compactRevision;
  }

  /// Keys in the index, deleted but not yet compacted ones included.
  public int keyCount() {
    return index.keyCount();
  }

  public IndexOrigin indexOrigin() {
    return indexOrigin;
  }

  /// Puts and deletions that were not in the index file when the store was opened, and all since.
  public long changeCount() {
    return changeCount;
  }

  /// A writer of the index as it is now. A compaction or a large change cancels it.
  ///
  /// @return null during a compaction, when the db has revisions that the index has dropped
  public @Nullable IndexFileWriter saveIndex(IndexFile file) {
    Invariant.check(open == null, "the index is saved inside a transaction");
    Compaction next = compactions.peek();
    if (next != null && next.hasBegun()) {
      return null;
    }
    long compacted = next == null ? compactRevision : next.previousRevision();
    saving = new IndexFileWriter(file, index.view(), leases.idsBySlot(), currentRevision, compacted);
    return saving;
  }

  /// A change of many leaves would otherwise keep the index in memory twice.
  private void cancelSaving() {
    if (saving != null) {
      saving.cancel();
      saving = null;
    }
  }

  /// Installs a commit of the backend loop ([Backend#committed]) and publishes.
  public void committed(BackendCommit commit) {
    backend.committed(commit);
    for (Compaction compaction : compactions) {
      compaction.durable(commit.batch());
    }
    publish();
  }

  /// Accepts a compaction at `revision`: history below it is gone at once; the work follows ([#compaction]). The
  /// caller hands the batch over to the backend loop as soon as the entry is applied, so that a member that has refused
  /// to read a revision never serves it again after a crash.
  ///
  /// @throws EtcdException `COMPACTED` or `FUTURE_REV`
  public Compaction compact(long revision) {
    if (revision <= compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
    if (revision > currentRevision) {
      throw EtcdException.of(EtcdError.FUTURE_REV);
    }
    WriteBatch batch = backend.batch();
    batch.put(BucketName.META, MetaKey.SCHEDULED_COMPACT_REV, Bytes.wrap(RevisionKey.encode(revision, 0)));
    Compaction compaction = new Compaction(backend, compactRevision, revision, index.keyCount(), batch);
    compactRevision = revision;
    compactions.add(compaction);
    return compaction;
  }

  /// The compaction being carried out; null when there is none. They are carried out one after another.
  public @Nullable Compaction compaction() {
    return compactions.peek();
  }

  /// Compacts some of the index for [#compaction].
  ///
  /// @param leavesMax leaves to look at, of up to 64 keys each
  /// @return whether the index part is done
  public boolean compactIndexStep(int leavesMax) {
    Compaction compaction = compactions.peek();
    if (compaction == null || compaction.isIndexDone()) {
      return true;
    }
    cancelSaving();
    compaction.indexStep(index, leavesMax);
    publish(); // the view before keeps the replaced leaves in memory
    return compaction.isIndexDone();
  }

  /// Installs the outcome of a [Compaction#backendStep] and publishes. When it was the last, [Compaction#isFinished].
  public void compacted(Compaction compaction, BackendCommit commit) {
    Invariant.check(compaction == compactions.peek(), "compactions are carried out out of order");
    backend.committed(commit);
    hashes = compaction.stepped(index, hashes);
    publish();
    if (compaction.isFinished()) {
      compactions.remove();
    }
  }

  /// The revisions of the newest compactions that were carried out since the store was opened, oldest first.
  /// [KvView#hashByRevision] gives their hashes.
  public List<Long> hashedCompactions() {
    return hashes.revisions();
  }

  /// The hash of the compaction at `revision`, if that needs no reading.
  public @Nullable KvHash knownHash(long revision) {
    return hashes.known(revision);
  }

  /// Whether a compaction at `revision` is accepted, and its end not yet published. Any thread.
  public boolean isCompacting(long revision) {
    return compactions.stream().anyMatch(compaction -> compaction.revision() == revision);
  }

  /// Stops handing out views. Those held stay readable. It lets go of the keys, because a timer may keep a stopped
  /// member reachable while the next one loads its own.
  @Override
  public void close() {
    KvView last = view;
    view = null;
    cancelSaving();
    index.clear();
    compactions.clear();
    if (last != null) {
      last.release();
    }
  }

  /// Walks everything in memory. For tests and the simulator.
  public void checkInvariants() {
    index.checkInvariants();
    Invariant.check(compactRevision <= currentRevision, "compacted beyond the current revision");
  }
}
