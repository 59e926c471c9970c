package dev.kvorum.server.net;

import io.netty.buffer.ByteBuf;

/// A part of a connection that holds memory for the client. It reports to the connection's [ConnectionMemory], on the
/// connection's loop.
public interface MemoryHolder {
  /// The most that one response counts as buffered. That covers pages such as `/metrics`. The large responses of calls
  /// are charged to the memory budget.
  long RESPONSE_BYTES_MAX = 128 * 1024;

  /// What is held and not charged to the memory budget, or is direct memory. Asked after every read and write.
  long bufferedBytes();

  /// The output that the client has not read, and the requests that it has not sent completely. Asked only when memory
  /// is short.
  default long waitingBytes() {
    return bufferedBytes();
  }

  /// Moves what has waited for the client since the last call to the [SpillFile]. Called at intervals, under pressure.
  default void spill() {}

  /// Frees unused capacity. Called after a read, when memory is short.
  default void compact() {}

  /// Reduces a decoder's input buffer to its unread bytes.
  static void compact(ByteBuf input) {
    if (input.isReadable() && input.refCnt() == 1 && input.capacity() > 2 * input.readableBytes()) {
      input.discardReadBytes().capacity(input.readableBytes());
    }
  }
}
