package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PacedWritesTest {
  private static final int PARTS = 50;

  private final List<ByteBuf> parts = new ArrayList<>();
  private final List<ChannelFuture> writes = new ArrayList<>();
  private boolean isReading;

  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
              if (isReading) {
                context.flush();
              }
            }
          });

  private ByteBuf part(int number) {
    return Unpooled.wrappedBuffer(new byte[LargePiece.PART_BYTES]).setByte(0, number);
  }

  @BeforeEach
  void writeALargeResponse() {
    channel.pipeline().addLast(new PacedWrites(channel));
    for (int i = 0; i < PARTS; i++) {
      parts.add(part(i));
      writes.add(channel.write(parts.getLast()));
    }
    channel.flush();
    channel.runPendingTasks();
  }

  @Test
  void theSocketGetsOnePartAtATimeAndInOrder() {
    assertThat(channel.unsafe().outboundBuffer().totalPendingWriteBytes()).isLessThan(2L * LargePiece.PART_BYTES);
    assertThat(channel.isWritable()).isFalse();
    isReading = true;
    channel.flush();
    channel.runPendingTasks();
    assertThat(channel.outboundMessages())
        .containsExactly(IntStream.range(0, PARTS).mapToObj(this::part).toArray());
    assertThat(writes).allMatch(ChannelFuture::isSuccess);
    assertThat(channel.isWritable()).isTrue();
  }

  @Test
  void aCloseFailsAndReleasesWhatWaits() {
    channel.close();
    channel.runPendingTasks();
    assertThat(writes).allMatch(write -> write.isDone() && !write.isSuccess());
    assertThat(parts).allMatch(part -> part.refCnt() == 0);
  }
}
