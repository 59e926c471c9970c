package dev.kvorum.inspect.coordination;

import dev.kvorum.api.inspectpb.Contender;
import dev.kvorum.api.inspectpb.LockInfo;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySpans;
import dev.kvorum.state.keys.StoredKv;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The holder and the waiters of one lock. As in etcd's clients, a contender waits for every older key under `NAME/`,
/// also for a key that is not a contender.
final class LockQueue {
  private static final int WAITERS_MAX = 10;
  private static final int KEY_BYTES_MAX = 1024;
  private static final int VALUE_BYTES_MAX = 256;
  private static final String READERS = "/read/";
  private static final String WRITERS = "/write/";

  private final LockKeys keys;
  private final Bytes prefix;
  private final boolean isOfReaders;
  /// The keys of the other half of a read-write lock.
  private final @Nullable KeyRange otherHalf;
  private final TreeSet<Key> oldestContenders =
      new TreeSet<>(Comparator.comparingLong(Key::createRevision).thenComparing(Key::name));
  private final LockInfo.Builder info = LockInfo.newBuilder();
  private Key oldestOther = new Key(Bytes.EMPTY, Long.MAX_VALUE);
  private long contenders;
  private long beforeOtherHalf;

  private record Key(Bytes name, long createRevision) {}

  /// @param prefix `NAME/`, under which there is at least one contender
  LockQueue(LockKeys keys, Bytes prefix) {
    this.keys = keys;
    this.prefix = prefix;
    KeyRange writers = replaceSuffix(prefix, READERS, WRITERS);
    this.isOfReaders = writers != null;
    this.otherHalf = isOfReaders ? writers : replaceSuffix(prefix, WRITERS, READERS);
  }

  private static @Nullable KeyRange replaceSuffix(Bytes prefix, String suffix, String replacement) {
    String text = new String(prefix.array(), StandardCharsets.ISO_8859_1);
    if (!text.endsWith(suffix)) {
      return null;
    }
    String replaced = text.substring(0, text.length() - suffix.length()) + replacement;
    return KeyRange.prefix(Bytes.wrap(replaced.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /// Whether `readable` covers all keys that determine the holder.
  boolean isWithin(KeySpans readable) {
    return readable.containsAll(KeyRange.prefix(prefix)) && (otherHalf == null || readable.containsAll(otherHalf));
  }

  /// Returns null if a contender's key is before `pageStart`, because an earlier page has the lock then.
  @Nullable LockInfo read(Bytes pageStart) throws IOException {
    if (hasContenderBefore(pageStart)) {
      return null;
    }
    if (otherHalf != null) {
      for (KeyCursor cursor = keys.cursor(otherHalf); keys.advance(cursor); ) {
        addOther(cursor);
      }
    }
    long otherHalfRevision = oldestOther.createRevision();
    for (KeyCursor cursor = keys.cursor(KeyRange.prefix(prefix)); keys.advance(cursor); ) {
      if (isContender(cursor)) {
        addContender(new Key(Bytes.wrap(cursor.key()), cursor.createRevision()), otherHalfRevision);
      } else if (!isOfReaders) { // a reader waits only for writers
        addOther(cursor);
      }
    }
    return describe();
  }

  private boolean hasContenderBefore(Bytes end) throws IOException {
    for (KeyCursor cursor = keys.cursor(KeyRange.range(prefix, end)); keys.advance(cursor); ) {
      if (isContender(cursor)) {
        return true;
      }
    }
    return false;
  }

  private boolean isContender(KeyCursor cursor) throws IOException {
    return Objects.equals(prefix, keys.lockPrefix(cursor));
  }

  private void addOther(KeyCursor cursor) {
    if (cursor.isLive() && cursor.createRevision() < oldestOther.createRevision()) {
      oldestOther = new Key(Bytes.wrap(cursor.key()), cursor.createRevision());
    }
  }

  private void addContender(Key key, long otherHalfRevision) {
    contenders++;
    beforeOtherHalf += key.createRevision() <= otherHalfRevision ? 1 : 0;
    oldestContenders.add(key);
    if (oldestContenders.size() > 1 + WAITERS_MAX) {
      oldestContenders.pollLast();
    }
  }

  private LockInfo describe() throws IOException {
    info.setName(AnswerLimits.truncate(prefix, Math.min(prefix.size() - 1, KEY_BYTES_MAX)));
    if (oldestOther.createRevision() < oldestContenders.first().createRevision()) {
      info.setBlocker(describe(oldestOther)).setWaiterCount(contenders);
    } else {
      info.setHolder(describe(oldestContenders.removeFirst())).setWaiterCount(contenders - 1);
      info.setSharingCount(isOfReaders ? beforeOtherHalf - 1 : 0);
    }
    while (!oldestContenders.isEmpty() && info.getWaitersCount() < WAITERS_MAX) {
      info.addWaiters(describe(oldestContenders.removeFirst()));
    }
    Contender first = info.hasHolder() ? info.getHolder() : info.getWaiters(0);
    return info.setIsElection(!first.getValue().isEmpty()).build();
  }

  private Contender describe(Key key) throws IOException {
    StoredKv stored = keys.read(key.name());
    info.setIsTruncated(info.getIsTruncated() || key.name().size() > KEY_BYTES_MAX);
    return Contender.newBuilder()
        .setKey(AnswerLimits.truncate(key.name(), KEY_BYTES_MAX))
        .setLease(stored.lease())
        .setCreateRevision(key.createRevision())
        .setValue(AnswerLimits.truncate(stored.value(), VALUE_BYTES_MAX))
        .build();
  }
}
