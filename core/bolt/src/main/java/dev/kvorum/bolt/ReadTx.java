package dev.kvorum.bolt;

import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Invariant;
import java.util.concurrent.atomic.AtomicBoolean;

/// A committed state, unchanging until closed. Usable by many threads at once, as are its buckets; cursors are not.
///
/// While it is open, pages of its state are not used again, so one held for long makes the file grow. Close it only
/// after all reads have ended.
public final class ReadTx implements Tx {
  private final Bolt bolt;
  private final Committed state;
  private final Bucket root;
  private final AtomicBoolean released = new AtomicBoolean();

  /// Not volatile, because it is checked on each use. A stale value only delays the error.
  private boolean closed;

  /// Takes over the caller's hold on `state`.
  ReadTx(Bolt bolt, Committed state, Pages pages) {
    this.bolt = bolt;
    this.state = state;
    this.root = Bucket.root(this, pages, state.meta);
  }

  @Override
  public long id() {
    return state.meta.txid();
  }

  /// Bytes of all pages ever allocated: what etcd calls the database size.
  public long sizeBytes() {
    return state.sizeBytes();
  }

  /// Whether the file lists its free pages for this state.
  public boolean hasFreelist() {
    return state.meta.hasFreelist();
  }

  @Override
  public Bucket root() {
    checkOpen();
    return root;
  }

  public Bolt bolt() {
    return bolt;
  }

  /// This state as a file of its own, in chunks.
  public SnapshotReader snapshot() {
    checkOpen();
    return new SnapshotReader(this, bolt.file());
  }

  @Override
  public void close() {
    if (released.compareAndSet(false, true)) {
      closed = true;
      state.release();
      bolt.readEnded();
    }
  }

  Meta meta() {
    return state.meta;
  }

  DiskFile.Mapping mapping() {
    return state.mapped.mapping;
  }

  Pages pages() {
    return state.pages;
  }

  void checkOpen() {
    Invariant.check(!closed, "a read transaction used after its end");
  }
}
