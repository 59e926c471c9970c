package dev.kvorum.inspect.coordination;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.LockInfo;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.LocksResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySpans;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One page of locks, read on a worker. A lock belongs to the page that has the smallest key of its contenders. Only
/// keys that the user may read are examined, so the end of a page reveals no other key.
final class LockPage {
  static final long STEPS_MAX = 2_000_000;
  /// Their clients must fit into the answer of a peer.
  private static final int CONTENDERS_MAX = 2_000;

  private final LockKeys keys;
  private final Bytes prefix;
  private final Bytes start;
  private final int limit;
  private final long stepsMax;
  private final KeySpans readable = new KeySpans();
  private final LocksResponse.Builder page = LocksResponse.newBuilder();
  /// The locks that have been handled and can have more keys. Each is a prefix of the current key.
  private final List<Bytes> handled = new ArrayList<>();
  /// At which the last lock of the page was found.
  private Bytes lastKey = Bytes.EMPTY;
  private int contenders;
  private long bytes;

  LockPage(LockKeys keys, LocksRequest request, long stepsMax) {
    this.keys = keys;
    this.prefix = Bytes.wrap(request.getPrefix().toByteArray());
    this.start = Bytes.wrap(request.getStart().toByteArray());
    this.limit = Inspection.pageSize(request.getLimit());
    this.stepsMax = stepsMax;
  }

  /// @param readableParts returns the parts of a range that the user may read, in order
  LocksResponse.Builder read(Function<KeyRange, List<KeyRange>> readableParts) throws IOException {
    readableParts.apply(KeyRange.all()).forEach(readable::add);
    Bytes from = start.compareTo(prefix) > 0 ? start : prefix;
    Bytes end = KeyRange.prefix(prefix).end();
    for (KeyRange part : readableParts.apply(end == null ? KeyRange.from(from) : KeyRange.range(from, end))) {
      for (KeyCursor cursor = keys.cursor(part); keys.advance(cursor); ) {
        Bytes next = keys.steps() > stepsMax ? Bytes.wrap(cursor.key()) : examine(cursor);
        if (next != null) {
          return page.setNext(ByteString.copyFrom(next.array()));
        }
      }
    }
    return page;
  }

  /// Returns the start of the next page if this page is full.
  private @Nullable Bytes examine(KeyCursor cursor) throws IOException {
    Bytes lock = keys.lockPrefix(cursor);
    if (lock == null || !lock.startsWith(prefix) || handled.contains(lock)) {
      return null;
    }
    Bytes key = Bytes.wrap(cursor.key());
    handled.removeIf(each -> !key.startsWith(each));
    handled.add(lock);
    LockQueue queue = new LockQueue(keys, lock);
    if (!queue.isWithin(readable)) {
      return null;
    }
    if (page.getLocksCount() == limit || contenders >= CONTENDERS_MAX || bytes >= AnswerLimits.PAGE_BYTES) {
      // A start at the lock's prefix still finds the lock after its contenders have changed.
      return lock.compareTo(lastKey) > 0 ? lock : key;
    }
    LockInfo info = queue.read(start);
    if (info != null) {
      page.addLocks(info);
      lastKey = key;
      contenders += 1 + info.getWaitersCount();
      bytes += info.getSerializedSize();
    }
    return null;
  }
}
