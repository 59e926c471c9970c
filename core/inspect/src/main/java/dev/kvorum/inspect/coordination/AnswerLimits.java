package dev.kvorum.inspect.coordination;

import com.google.protobuf.ByteString;
import dev.kvorum.env.Bytes;

/// Keeps answers small, although a key, a value and a user's name can each be as large as a request.
final class AnswerLimits {
  static final int PAGE_BYTES = 1 << 20;
  private static final int USER_CHARS_MAX = 64;

  private AnswerLimits() {}

  static ByteString truncate(Bytes bytes, int bytesMax) {
    return ByteString.copyFrom(bytes.array(), 0, Math.min(bytes.size(), bytesMax));
  }

  static String user(String name) {
    return name.substring(0, Math.min(name.length(), USER_CHARS_MAX));
  }
}
