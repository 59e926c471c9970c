package dev.kvorum.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.nio.AbstractNioChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Measures what one client's connection holds, and how many bytes it moves. It is the first handler of the pipeline,
/// and reports to the [LoopConnections] of its event loop. Owned by that loop.
public final class ConnectionMemory extends ChannelDuplexHandler {
  /// A connection makes progress when it has moved this part of what waits, or [#PROGRESS_BYTES].
  private static final int PROGRESS_PARTS = 16;

  private static final long PROGRESS_BYTES = 8 * 1024;

  private final Channel channel;
  private final SocketAddress remote;
  private final LoopConnections loop;
  private final List<MemoryHolder> holders = new ArrayList<>(2);
  private long bufferedBytes;
  private long passedBytes;

  /// Whether bytes have waited for the client since [#progressNanos], when it had moved [#progressBytes].
  private boolean isWaiting;

  private long progressNanos;
  private long progressBytes;
  private boolean isInactive;

  /// What a connection holds at one moment.
  ///
  /// @param waitingBytes see [MemoryHolder#waitingBytes]. What is on its way into the socket holds none of the budget
  /// @param stalledNanos the time without progress, as far as it has been observed
  record Holding(ConnectionMemory connection, long bufferedBytes, long waitingBytes, long stalledNanos) {}

  ConnectionMemory(Channel channel, LoopConnections loop) {
    this.channel = channel;
    this.remote = channel.remoteAddress();
    this.loop = loop;
  }

  /// Counts `holder` for as long as `connection` is open. Does nothing on a connection that is not measured.
  public static void add(Channel connection, MemoryHolder holder) {
    ConnectionMemory memory = connection.pipeline().get(ConnectionMemory.class);
    if (memory != null) {
      memory.holders.add(holder);
    }
  }

  /// Tells whether `connection` should keep its buffers small.
  public static BooleanSupplier shortage(Channel connection) {
    ConnectionMemory memory = connection.pipeline().get(ConnectionMemory.class);
    return memory == null ? () -> false : memory.loop::isShortOfBuffers;
  }

  boolean hasOwnAddress() {
    return remote instanceof InetSocketAddress;
  }

  String address() {
    return RemoteAddress.text(remote);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    count(message);
    context.fireChannelRead(message);
    measure();
    if (loop.isShortOfBuffers() && channel.isActive()) {
      holders.forEach(MemoryHolder::compact);
      measure();
    }
    loop.enforceLimit(true);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete();
    measure();
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    count(message);
    context.write(message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    measure();
    loop.enforceLimit(false);
  }

  private void count(Object message) {
    if (message instanceof ByteBuf bytes) {
      passedBytes += bytes.readableBytes();
    }
  }

  /// The socket may have taken output since the last call, so the loop's sum is an upper bound.
  void measure() {
    long bytes = 0;
    if (channel.isOpen()) {
      bytes = unsentBytes();
      for (int i = 0; i < holders.size(); i++) {
        bytes += holders.get(i).bufferedBytes();
      }
    }
    loop.addBuffered(bytes - bufferedBytes);
    bufferedBytes = bytes;
  }

  private long unsentBytes() {
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    return output == null ? 0 : output.totalPendingWriteBytes();
  }

  /// The kernel reports a socket as writable only when a third of its buffer is free. A slow reader shows earlier in
  /// a write that is tried anyway.
  void tryWrite() {
    if (unsentBytes() > 0 && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
      socket.forceFlush();
    }
  }

  void spill() {
    holders.forEach(MemoryHolder::spill);
  }

  Holding observe(long nowNanos) {
    measure();
    long unsentBytes = unsentBytes();
    long waitingBytes = unsentBytes;
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    long movedBytes = passedBytes - unsentBytes + (output == null ? 0 : output.currentProgress());
    for (MemoryHolder holder : holders) {
      waitingBytes += holder.waitingBytes();
    }
    if (!isWaiting || movedBytes - progressBytes >= Math.min(PROGRESS_BYTES, waitingBytes / PROGRESS_PARTS)) {
      progressNanos = nowNanos;
      progressBytes = movedBytes;
    }
    isWaiting = waitingBytes > 0;
    return new Holding(this, bufferedBytes, waitingBytes - unsentBytes, nowNanos - progressNanos);
  }

  /// Closes the connection, which frees its output.
  ///
  /// @param freesInput whether the other handlers learn of it at once, and not after the reads of all connections. Only
  ///     if none of them is running.
  void cut(boolean freesInput) {
    Connections.cut(channel);
    if (freesInput) {
      channel.pipeline().fireChannelInactive();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (!isInactive) {
      isInactive = true;
      context.fireChannelInactive();
    }
  }
}
