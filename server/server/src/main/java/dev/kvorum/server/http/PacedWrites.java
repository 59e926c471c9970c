package dev.kvorum.server.http;

import dev.kvorum.api.Encoded;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.net.ConnectionMemory;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.MemoryHolder;
import dev.kvorum.server.net.WaitingOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Passes output on only as fast as the socket takes it. Netty copies all that it is given into direct memory, and TLS
/// encrypts all of it at once. So a large response waits here, in the heap or in the temporary file. The channel is not
/// writable meanwhile.
final class PacedWrites extends ChannelOutboundHandlerAdapter implements MemoryHolder {
  /// What a waiting write takes besides its bytes.
  private static final int WRITE_BYTES = 128;
  /// How much is passed on at a time while memory is short. A client that stops reading holds its last part.
  private static final int SMALL_PART_BYTES = 4 * 1024;
  private static final int WRITABILITY_INDEX = 2;

  private final Channel channel;
  private final BooleanSupplier isMemoryShort;
  private final Queue<Write> waiting = new ArrayDeque<>(1);
  /// Null unless the waiting output is charged to the budget.
  private @Nullable CallAccount account;

  /// Without what has been spilled.
  private long waitingBytes;
  /// Passed on, and not taken by the socket yet.
  private long passedBytes;
  private boolean isResumeDue;
  private boolean hasWaitedSinceLastSpill;

  private record Write(WaitingOutput output, ChannelPromise promise) {}

  PacedWrites(Channel channel) {
    this.channel = channel;
    this.isMemoryShort = ConnectionMemory.shortage(channel);
  }

  void chargedTo(@Nullable CallAccount call) {
    account = call;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ByteBuf bytes = (ByteBuf) message;
    boolean mayPassWhole = bytes.readableBytes() <= SMALL_PART_BYTES || !isMemoryShort.getAsBoolean();
    if (waiting.isEmpty() && hasRoom() && mayPassWhole) {
      pass(context, bytes, promise);
      return;
    }
    waiting.add(new Write(new WaitingOutput(onHeap(bytes)), promise));
    waitingBytes += bytes.readableBytes();
    bytes.release();
    setWritable(false);
    resumeSoon(context);
  }

  /// Entries for a peer are not copied, because the log holds them anyway. A call's response is copied, because its
  /// last slice would keep all of it in memory.
  private Encoded onHeap(ByteBuf bytes) {
    return account == null && bytes.hasArray() && bytes.alloc() instanceof UnpooledByteBufAllocator
        ? Encoded.wrap(bytes.array(), bytes.arrayOffset() + bytes.readerIndex(), bytes.readableBytes())
        : Encoded.wrap(ByteBufUtil.getBytes(bytes));
  }

  private int partBytes() {
    return isMemoryShort.getAsBoolean() ? SMALL_PART_BYTES : LargePiece.PART_BYTES;
  }

  private boolean hasRoom() {
    return passedBytes < partBytes();
  }

  /// A write also completes when the connection is closed, so nothing waits for ever.
  private void pass(ChannelHandlerContext context, ByteBuf bytes, ChannelPromise promise) {
    int count = bytes.readableBytes();
    passedBytes += count;
    ChannelPromise written = promise.unvoid();
    written.addListener(
        done -> {
          passedBytes -= count;
          resumeSoon(context);
        });
    context.write(bytes, written);
  }

  private void resumeSoon(ChannelHandlerContext context) {
    if (!waiting.isEmpty() && !isResumeDue) {
      isResumeDue = true;
      context.executor().execute(() -> resume(context));
    }
  }

  private void resume(ChannelHandlerContext context) {
    isResumeDue = false;
    while (!waiting.isEmpty() && hasRoom() && !isResumeDue) {
      WaitingOutput next = waiting.element().output();
      int count = Math.min(next.unsentBytes(), partBytes());
      if (!next.isSpilled()) {
        waitingBytes -= count;
        passPart(context, next.take(count));
      } else if (channel.isActive()) {
        isResumeDue = true;
        next.read(count, part -> passRead(context, part));
      } else {
        next.close();
        waiting.remove().promise().tryFailure(new ClosedChannelException());
      }
    }
    context.flush();
    setWritable(waiting.isEmpty());
  }

  private void passRead(ChannelHandlerContext context, byte @Nullable [] part) {
    if (part == null) {
      Connections.cut(channel);
    } else {
      waiting.element().output().markSent(part.length);
      passPart(context, Unpooled.wrappedBuffer(part));
    }
    resume(context);
  }

  private void passPart(ChannelHandlerContext context, ByteBuf part) {
    boolean isLast = waiting.element().output().unsentBytes() == 0;
    pass(context, part, isLast ? waiting.remove().promise() : context.newPromise());
  }

  private void setWritable(boolean isWritable) {
    hasWaitedSinceLastSpill &= !isWritable;
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    if (output != null) {
      output.setUserDefinedWritability(WRITABILITY_INDEX, isWritable);
    }
  }

  @Override
  public void spill() {
    CallAccount call = account;
    if (hasWaitedSinceLastSpill && call != null && call.holdsBudget()) {
      for (Write write : waiting) {
        WaitingOutput output = write.output();
        if (output.isWorthSpilling()) {
          output.spill(channel, () -> spilled(call, output.unsentBytes()));
        }
      }
      spilled(call, 0);
    }
    hasWaitedSinceLastSpill = !waiting.isEmpty() || passedBytes > 0;
  }

  private void spilled(CallAccount call, int bytes) {
    waitingBytes -= bytes;
    if (waiting.stream().noneMatch(write -> write.output().isWorthSpilling())) {
      call.outputSpilled();
    }
  }

  @Override
  public long bufferedBytes() {
    boolean isCharged = account != null && account.holdsBudget();
    return (isCharged ? 0 : Math.min(waitingBytes, RESPONSE_BYTES_MAX)) + (long) WRITE_BYTES * waiting.size();
  }

  @Override
  public long waitingBytes() {
    return waitingBytes;
  }
}
