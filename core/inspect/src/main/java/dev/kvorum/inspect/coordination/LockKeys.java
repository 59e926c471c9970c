package dev.kvorum.inspect.coordination;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.state.lease.LeasesView;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Recognizes the keys `NAME/LEASE` in a view, and counts the work that is done on the view.
final class LockKeys {
  private static final int BYTES_PER_STEP = 256;

  private final KvView view;
  private final LeasesView leases;
  private final long leasesRevision;
  private long steps;

  /// @param leasesRevision at which `leases` was taken; not later than the revision of `view`
  LockKeys(KvView view, LeasesView leases, long leasesRevision) {
    this.view = view;
    this.leases = leases;
    this.leasesRevision = leasesRevision;
  }

  long steps() {
    return steps;
  }

  KeyCursor cursor(KeyRange range) {
    return new KeyCursor(view, List.of(range), Bytes.EMPTY);
  }

  boolean advance(KeyCursor cursor) {
    steps++;
    return cursor.next();
  }

  /// `NAME/` if the cursor is at the key of a holder or waiter, otherwise null.
  @Nullable Bytes lockPrefix(KeyCursor cursor) throws IOException {
    if (!cursor.isLive() || cursor.leaseSlot() == 0) {
      return null;
    }
    Bytes key = Bytes.wrap(cursor.key());
    steps += key.size() / BYTES_PER_STEP;
    long lease = cursor.modRevision() <= leasesRevision ? leases.idOf(cursor.leaseSlot()) : read(key).lease();
    int length = lengthBeforeId(key, lease);
    return length > 0 && key.at(length - 1) == '/' ? Bytes.wrap(Arrays.copyOf(key.array(), length)) : null;
  }

  /// 0 unless the key ends with the ID as Go's `%x` prints it.
  private static int lengthBeforeId(Bytes key, long id) {
    int at = key.size();
    for (long digits = id < 0 ? -id : id; digits != 0; digits >>>= 4) {
      if (at == 0 || key.at(--at) != Character.forDigit((int) (digits & 15), 16)) {
        return 0;
      }
    }
    if (id > 0) {
      return at;
    }
    return at > 0 && key.at(at - 1) == '-' ? at - 1 : 0;
  }

  /// @param key must exist
  StoredKv read(Bytes key) throws IOException {
    byte[] record = Objects.requireNonNull(view.get(key, 0));
    steps += record.length / BYTES_PER_STEP;
    return StoredKv.decode(record);
  }
}
