package dev.kvorum.embed.settings;

import dev.kvorum.env.ByteSize;
import org.jspecify.annotations.Nullable;

/// The heap that each member may grow to. A limit beyond the JVM's heap would end in an `OutOfMemoryError` of the
/// application instead of a refused request.
public final class MemberMemory {
  /// The least in which the largest request of etcd's default settings fits.
  private static final long BYTES_MIN = 32L << 20;

  private static final long DEFAULT_BYTES = 256L << 20;

  private MemberMemory() {}

  /// @param givenBytes null for the default
  /// @throws IllegalArgumentException if `givenBytes` is too small for a member, or too large for the heap
  public static long bytes(@Nullable Long givenBytes, int members, long heapBytes) {
    if (givenBytes == null) {
      return Math.clamp(heapBytes / 2 / members, BYTES_MIN, DEFAULT_BYTES);
    }
    if (givenBytes < BYTES_MIN) {
      throw new IllegalArgumentException("memoryBytes must be at least " + BYTES_MIN + ", not " + givenBytes);
    }
    if (givenBytes > heapBytes / members) {
      throw new IllegalArgumentException(
          "memoryBytes of " + ByteSize.text(givenBytes) + " for each of " + members + " member(s) exceeds the JVM's "
              + "heap of " + ByteSize.text(heapBytes) + "; lower it, or raise -Xmx");
    }
    return givenBytes;
  }
}
