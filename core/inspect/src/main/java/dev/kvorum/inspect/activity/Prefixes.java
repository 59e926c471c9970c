package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;

/// The prefixes under which requests are counted. A level ends with `/`, or with `:` in a key that has no `/`.
final class Prefixes {
  private static final int LEVELS_MAX = 3;

  private Prefixes() {}

  /// `/registry/pods/default/` for `/registry/pods/default/web`. A key of one level is its own prefix.
  static ByteString of(ByteString key) {
    int length = prefixLength(key, key.size());
    return length == 0 ? key : key.substring(0, length);
  }

  /// One level less. Empty for a prefix of one level.
  static ByteString parent(ByteString prefix) {
    return prefix.substring(0, prefixLength(prefix, prefix.size() - 1));
  }

  private static int prefixLength(ByteString key, int end) {
    int bySlash = prefixLength(key, end, '/');
    return bySlash > 0 ? bySlash : prefixLength(key, end, ':');
  }

  private static int prefixLength(ByteString key, int end, char delimiter) {
    int length = 0;
    int levels = 0;
    for (int at = 1; at < end && levels < LEVELS_MAX; at++) {
      if (key.byteAt(at) == delimiter) {
        length = at + 1;
        levels++;
      }
    }
    return length;
  }
}
