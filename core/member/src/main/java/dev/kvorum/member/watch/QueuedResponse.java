package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.member.watch.WatchMemory.SharedEvents;
import org.jspecify.annotations.Nullable;

/// One message in an [Outbox]. Its bytes are in memory, or its events are *stored*: [PieceReader] then reads them from
/// the store, one piece after the other.
///
/// The watch loop gives it bytes only while it has none. The transport takes them, and [Eviction] drops them, only
/// while they have the outbox to themselves.
final class QueuedResponse {
  /// The heap that a response takes without its bytes, and that each slice of these adds.
  private static final int OWN_BYTES = 256;
  private static final int SLICE_BYTES = 12;

  private final WatchMemory memory;
  /// Null for a response without events.
  final @Nullable EventSpan events;
  final boolean isProgress;
  /// See [WatchMemory#takenBytes].
  long age;
  volatile boolean isStored;
  boolean isDropped;

  /// What is in memory, and how much of it the transport has taken.
  private volatile @Nullable Encoded bytes;
  private int takenBytes;
  private boolean hasBegun;
  /// The bytes of the events that follow those in memory.
  private int unreadBytes;
  private @Nullable SharedEvents shared;
  private long chargedBytes;

  QueuedResponse(WatchMemory memory, @Nullable EventSpan events, boolean isProgress) {
    this.memory = memory;
    this.events = events;
    this.isProgress = isProgress;
    this.age = memory.takenBytes();
    this.unreadBytes = events == null ? 0 : events.bytes;
    memory.take(OWN_BYTES);
  }

  /// Gives it its next bytes.
  ///
  /// @param eventBytes how many of them belong to events
  /// @param sharedPart the part of them that other responses may refer to
  void hold(Encoded next, int eventBytes, @Nullable SharedEvents sharedPart) {
    age = memory.takenBytes();
    chargedBytes = (long) SLICE_BYTES * next.sliceCount() + next.size();
    shared = sharedPart;
    if (sharedPart != null) {
      sharedPart.retain();
      chargedBytes -= sharedPart.bytes.size();
    }
    memory.take(chargedBytes);
    unreadBytes -= eventBytes;
    takenBytes = 0;
    bytes = next;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  boolean needsPiece() {
    return bytes == null && unreadBytes > 0;
  }

  int unreadBytes() {
    return unreadBytes;
  }

  /// The size of what is in memory. Any thread.
  int heldBytes() {
    Encoded held = bytes;
    return held == null ? 0 : held.size();
  }

  long memoryBytes() {
    return OWN_BYTES + (long) heldBytes();
  }

  /// The next chunk for the transport.
  ///
  /// @param missingBytes what the message lacks after it
  record Chunk(Encoded bytes, int missingBytes) {}

  /// @return null if the next bytes are not in memory
  @Nullable Chunk take(int bytesMax) {
    Encoded held = bytes;
    if (held == null) {
      return null;
    }
    int count = Math.min(held.size() - takenBytes, bytesMax);
    Encoded part = count < held.size() ? held.slice(takenBytes, count) : held;
    hasBegun = true;
    takenBytes += count;
    Chunk chunk = new Chunk(part, held.size() - takenBytes + unreadBytes);
    if (takenBytes == held.size()) {
      release();
    }
    if (chunk.missingBytes() == 0) {
      memory.give(OWN_BYTES);
    }
    return chunk;
  }

  /// Drops the bytes in memory. The events that the transport has not taken are read again.
  void store(EventSpan span) {
    Encoded held = bytes;
    if (held != null) {
      unreadBytes = hasBegun ? unreadBytes + held.size() - takenBytes : span.bytes;
      release();
    }
    isStored = true;
  }

  void drop() {
    isDropped = true;
    memory.give(OWN_BYTES);
    release();
  }

  private void release() {
    if (bytes != null) {
      memory.give(chargedBytes);
      if (shared != null) {
        shared.release();
        shared = null;
      }
      bytes = null;
    }
  }
}
