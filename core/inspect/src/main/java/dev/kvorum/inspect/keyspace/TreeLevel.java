package dev.kvorum.inspect.keyspace;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySums;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The children of a prefix, in order. A child is a key without a further delimiter, or all keys that are equal up to
/// their next delimiter.
final class TreeLevel {
  /// For the rest of a larger child, the sums in the index are quicker than a walk.
  private static final int WALKED_KEYS_MAX = 64;

  private final KeyCursor cursor;
  private final int prefixLength;
  private final byte delimiter;
  private byte @Nullable [] nextKey;

  record Item(Bytes name, boolean isPrefix, KeySums sums) {}

  TreeLevel(KeyCursor cursor, int prefixLength, byte delimiter) {
    this.cursor = cursor;
    this.prefixLength = prefixLength;
    this.delimiter = delimiter;
    advance();
  }

  private void advance() {
    nextKey = cursor.next() ? cursor.key() : null;
  }

  boolean hasNext() {
    return nextKey != null;
  }

  /// The name of the next child.
  byte[] nextName() {
    byte[] key = Objects.requireNonNull(nextKey);
    for (int at = prefixLength; at < key.length; at++) {
      if (key[at] == delimiter) {
        return Arrays.copyOf(key, at + 1);
      }
    }
    return key;
  }

  Item next() {
    byte[] name = nextName();
    boolean isPrefix = name.length > prefixLength && name[name.length - 1] == delimiter;
    KeySums sums = cursor.sums();
    advance();
    for (int walked = 1; isPrefix && nextStartsWith(name); walked++) {
      sums = sums.plus(walked < WALKED_KEYS_MAX ? cursor.sums() : cursor.skip(KeyRange.prefix(Bytes.wrap(name))));
      advance();
    }
    return new Item(Bytes.wrap(name), isPrefix, sums);
  }

  private boolean nextStartsWith(byte[] name) {
    return nextKey != null && Arrays.equals(nextKey, 0, Math.min(nextKey.length, name.length), name, 0, name.length);
  }
}
