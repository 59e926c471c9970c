package dev.kvorum.embed.settings;

import org.jspecify.annotations.Nullable;

/// The heap that each member may grow to. The default fits into the JVM's heap, so that a full member refuses requests
/// instead of causing an `OutOfMemoryError`. A given limit may be larger: tests use the quota of production.
public final class MemberMemory {
  /// The least in which the largest request of etcd's default settings fits.
  private static final long BYTES_MIN = 32L << 20;

  private static final long DEFAULT_BYTES = 256L << 20;

  private MemberMemory() {}

  /// @param givenBytes null for the default
  /// @throws IllegalArgumentException if `givenBytes` is too small for a member
  public static long bytes(@Nullable Long givenBytes, int members, long heapBytes) {
    if (givenBytes == null) {
      return Math.clamp(heapBytes / 2 / members, BYTES_MIN, DEFAULT_BYTES);
    }
    if (givenBytes < BYTES_MIN) {
      throw new IllegalArgumentException("memoryBytes must be at least " + BYTES_MIN + ", not " + givenBytes);
    }
    return givenBytes;
  }
}
