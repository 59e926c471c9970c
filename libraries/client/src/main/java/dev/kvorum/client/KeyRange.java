package dev.kvorum.client;

import java.util.Arrays;

/// A single key or a range of keys.
///
/// @param key the start of the range, inclusive
/// @param end the end of the range, exclusive, as in etcd's `range_end`: empty for only `key`, or a zero byte for no
///     upper bound
public record KeyRange(Bytes key, Bytes end) {
  private static final Bytes ZERO = Bytes.of((byte) 0);

  public static KeyRange of(Bytes key) {
    return new KeyRange(key, Bytes.EMPTY);
  }

  public static KeyRange of(String key) {
    return of(Bytes.of(key));
  }

  /// The keys between `from`, inclusive, and `to`, exclusive.
  public static KeyRange between(Bytes from, Bytes to) {
    if (to.isEmpty()) {
      throw new IllegalArgumentException("a range ends at a key; use from() for one without end");
    }
    return new KeyRange(from.isEmpty() ? ZERO : from, to);
  }

  public static KeyRange between(String from, String to) {
    return between(Bytes.of(from), Bytes.of(to));
  }

  /// All keys from this one on.
  public static KeyRange from(Bytes key) {
    return new KeyRange(key.isEmpty() ? ZERO : key, ZERO);
  }

  public static KeyRange from(String key) {
    return from(Bytes.of(key));
  }

  /// All keys that begin with `prefix`.
  public static KeyRange prefix(Bytes prefix) {
    byte[] end = prefix.toByteArray();
    for (int last = end.length - 1; last >= 0; last--) {
      if (end[last] != (byte) 0xff) {
        end[last]++;
        return new KeyRange(prefix, Bytes.wrap(Arrays.copyOf(end, last + 1)));
      }
    }
    return from(prefix);
  }

  public static KeyRange prefix(String prefix) {
    return prefix(Bytes.of(prefix));
  }

  public static KeyRange all() {
    return new KeyRange(ZERO, ZERO);
  }

  public boolean contains(Bytes other) {
    if (end.isEmpty()) {
      return key.equals(other);
    }
    return other.compareTo(key) >= 0 && (end.equals(ZERO) || other.compareTo(end) < 0);
  }
}
