package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Segment;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// Reads segments in order, and downloads the next ones meanwhile. A store's latency would otherwise decide how long
/// thousands of small segments take.
final class SegmentReader {
  private static final int AHEAD_MAX = 16;
  private static final long AHEAD_BYTES_MAX = 8 << 20;

  private final Catalog catalog;
  private final List<ObjectName> names;
  private final Executor threads;
  private final Queue<CompletableFuture<byte[]>> downloads = new ArrayDeque<>();
  private int next;
  private long aheadBytes;

  SegmentReader(Catalog catalog, List<ObjectName> names, Executor threads) {
    this.catalog = catalog;
    this.names = names;
    this.threads = threads;
  }

  boolean hasNext() {
    return next < names.size();
  }

  /// After a failure, the following segment is next.
  Segment next() throws IOException {
    while (next + downloads.size() < names.size() && downloads.size() < AHEAD_MAX && aheadBytes < AHEAD_BYTES_MAX) {
      ObjectName ahead = names.get(next + downloads.size());
      aheadBytes += catalog.objects().getOrDefault(ahead, 0L);
      downloads.add(CompletableFuture.supplyAsync(() -> isLarge(ahead) ? new byte[0] : fetch(ahead), threads));
    }
    ObjectName name = names.get(next++);
    aheadBytes -= catalog.objects().getOrDefault(name, 0L);
    try {
      byte[] stored = downloads.remove().join();
      return isLarge(name) ? catalog.history().readSegment(name) : catalog.history().decodeSegment(name, stored);
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }

  /// Such an object is not downloaded ahead. It may be a wrong file of any size.
  private boolean isLarge(ObjectName name) {
    return catalog.objects().getOrDefault(name, 0L) > AHEAD_BYTES_MAX;
  }

  private byte[] fetch(ObjectName name) {
    try {
      return catalog.history().fetch(name);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
