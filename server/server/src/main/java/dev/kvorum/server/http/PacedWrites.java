package dev.kvorum.server.http;

import dev.kvorum.server.net.MemoryHolder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.Queue;

/// Passes output on only as fast as the socket takes it. Netty copies all that it is given into direct memory, and TLS
/// encrypts all of it at once. So a large response waits here, in the heap. The channel is not writable meanwhile.
final class PacedWrites extends ChannelOutboundHandlerAdapter implements MemoryHolder {
  /// What a waiting write takes besides its bytes.
  private static final int WRITE_BYTES = 128;

  private static final int WRITABILITY_INDEX = 2;

  private final Queue<Write> waiting = new ArrayDeque<>(1);
  private long waitingBytes;

  /// Passed on, and not taken by the socket yet.
  private long passedBytes;

  private boolean isResumeDue;

  private record Write(Object message, int bytes, ChannelPromise promise) {}

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    Write write = new Write(message, message instanceof ByteBuf bytes ? bytes.readableBytes() : 0, promise);
    if (waiting.isEmpty() && hasRoom()) {
      pass(context, write);
    } else {
      waiting.add(write);
      waitingBytes += write.bytes();
      setWritable(context, false);
    }
  }

  private boolean hasRoom() {
    return passedBytes < LargePiece.PART_BYTES;
  }

  /// A write also completes when the connection is closed, so nothing waits for ever.
  private void pass(ChannelHandlerContext context, Write write) {
    int bytes = write.bytes();
    passedBytes += bytes;
    ChannelPromise written = write.promise().unvoid();
    written.addListener(
        done -> {
          passedBytes -= bytes;
          if (!waiting.isEmpty() && !isResumeDue) {
            isResumeDue = true;
            context.executor().execute(() -> resume(context));
          }
        });
    context.write(write.message(), written);
  }

  private void resume(ChannelHandlerContext context) {
    isResumeDue = false;
    while (!waiting.isEmpty() && hasRoom()) {
      Write next = waiting.remove();
      waitingBytes -= next.bytes();
      pass(context, next);
    }
    context.flush();
    setWritable(context, waiting.isEmpty());
  }

  private static void setWritable(ChannelHandlerContext context, boolean isWritable) {
    ChannelOutboundBuffer output = context.channel().unsafe().outboundBuffer();
    if (output != null) {
      output.setUserDefinedWritability(WRITABILITY_INDEX, isWritable);
    }
  }

  @Override
  public long bufferedBytes() {
    return Math.min(waitingBytes, RESPONSE_BYTES_MAX) + (long) WRITE_BYTES * waiting.size();
  }

  @Override
  public long waitingBytes() {
    return waitingBytes;
  }
}
