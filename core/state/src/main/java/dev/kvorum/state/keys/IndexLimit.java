package dev.kvorum.state.keys;

/// The heap that an index may take while it is loaded, and how much of it is taken.
final class IndexLimit {
  private final long bytesMax;
  private long takenBytes;

  IndexLimit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  long bytesMax() {
    return bytesMax;
  }

  /// The index is about to be loaded again, from its own leaves.
  void reset() {
    takenBytes = 0;
  }

  void take(long bytes) throws TooManyKeysException {
    requireRoomFor(bytes);
    takenBytes += bytes;
  }

  void requireRoomFor(long bytes) throws TooManyKeysException {
    if (bytes > bytesMax - takenBytes) {
      throw new TooManyKeysException(bytesMax, takenBytes + bytes);
    }
  }
}
