package dev.kvorum.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;

/// The size of one connection's reads. It adapts to the traffic, unless a handler asks for small reads. Owned by the
/// connection's loop.
public final class ReadSize extends AdaptiveRecvByteBufAllocator {
  private static final int SMALL_BYTES = 2 * 1024;

  /// Netty's default for sockets.
  private static final int READS_IN_A_ROW = 16;

  private boolean isSmall;
  private boolean isTurnOver;

  private ReadSize() {}

  /// Call it before the connection's first read.
  static void addTo(Channel connection) {
    connection.config().setRecvByteBufAllocator(new ReadSize().maxMessagesPerRead(READS_IN_A_ROW));
  }

  /// Does nothing on a connection that no [Listener] has accepted.
  public static void setSmall(Channel connection, boolean isSmall) {
    if (connection.config().getRecvByteBufAllocator() instanceof ReadSize size) {
      size.isSmall = isSmall;
    }
  }

  /// Makes the current read the last one before the loop serves its other connections and its tasks.
  public static void endTurn(Channel connection) {
    if (connection.config().getRecvByteBufAllocator() instanceof ReadSize size) {
      size.isTurnOver = true;
    }
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's sockets still ask for this type
  public Handle newHandle() {
    return new DelegatingHandle(super.newHandle()) {
      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        return allocator.ioBuffer(isSmall ? Math.min(guess(), SMALL_BYTES) : guess());
      }

      @Override
      public boolean continueReading() {
        boolean goesOn = !isTurnOver && super.continueReading();
        isTurnOver = false;
        return goesOn;
      }
    };
  }
}
