package dev.kvorum.bolt;

import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Invariant;
import java.util.concurrent.atomic.AtomicInteger;

/// One immutable committed state, shared by the readers that began while it was the newest.
///
/// It counts references: one for the [Bolt] while it is the newest, and one for each reader. Once the count has been
/// zero, an increment fails, and the reader retries with the newest state. A writer that sees zero can therefore reuse
/// the state's pages. Readers and the writer need no other synchronisation.
final class Committed {
  final Meta meta;
  final Pages pages;
  final long freePages;
  final long pendingPages;
  final MappedFile mapped;

  private final AtomicInteger holders = new AtomicInteger(1);

  Committed(Meta meta, Pages pages, MappedFile mapped, long freePages, long pendingPages) {
    this.meta = meta;
    this.pages = pages;
    this.mapped = mapped;
    this.freePages = freePages;
    this.pendingPages = pendingPages;
    mapped.retain();
  }

  long sizeBytes() {
    return meta.pageCount() * meta.pageSize();
  }

  /// @return false when the state has already been released
  boolean retain() {
    for (int n = holders.get(); n > 0; n = holders.get()) {
      if (holders.compareAndSet(n, n + 1)) {
        return true;
      }
    }
    return false;
  }

  void release() {
    int left = holders.decrementAndGet();
    Invariant.check(left >= 0, "a committed state was released more often than held");
    if (left == 0) {
      mapped.release();
    }
  }

  boolean isHeld() {
    return holders.get() > 0;
  }

  /// A mapping shared by the states committed while it was long enough; unmapped by the last of them to go.
  static final class MappedFile {
    final DiskFile.Mapping mapping;
    final long bytes;
    private final AtomicInteger holders = new AtomicInteger(1);

    MappedFile(DiskFile.Mapping mapping) {
      this.mapping = mapping;
      this.bytes = mapping.size();
    }

    void retain() {
      Invariant.check(holders.getAndIncrement() > 0, "a mapping was taken up again after it was closed");
    }

    void release() {
      if (holders.decrementAndGet() == 0) {
        mapping.close();
      }
    }
  }
}
