package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HeaderChargeTest {
  /// What every connection may send unbooked.
  private static final int COVERED = 16 * 1024;

  private final MemoryBudget memory = new MemoryBudget(1_000);
  private final EmbeddedChannel channel = new EmbeddedChannel(new HeaderCharge(memory, 100_000));

  private void receive(int bytes) {
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
  }

  @Test
  void aRequestIsBookedUntilItIsAnswered() {
    receive(COVERED + 600);
    receive(300);
    assertThat(memory.usedBytes()).isEqualTo(900);
    channel.writeOutbound(Unpooled.EMPTY_BUFFER);
    assertThat(memory.usedBytes()).isZero();
    channel.finishAndReleaseAll();
  }

  @Test
  void aRequestThatFindsNoRoomIsRefusedAndTheConnectionClosed() {
    receive(COVERED + 600);
    receive(600);
    ByteBuf answer = channel.readOutbound();
    assertThat(answer.toString(StandardCharsets.US_ASCII)).startsWith("HTTP/1.1 503 Service Unavailable\r\n");
    assertThat(channel.isOpen()).isFalse();
    assertThat(memory.usedBytes()).isZero();
    answer.release();
    channel.finishAndReleaseAll();
  }

  @Test
  void aSmallRequestIsTakenHoweverLittleRoomThereIs() {
    assertThat(memory.tryTake(1_000)).isTrue();
    receive(COVERED);
    assertThat(channel.isOpen()).isTrue();
    assertThat(channel.inboundMessages()).hasSize(1);
    channel.finishAndReleaseAll();
  }

  @Test
  void whatIsReadAndDroppedIsNotBooked() {
    MemoryBudget large = new MemoryBudget(1_000_000);
    EmbeddedChannel other = new EmbeddedChannel(new HeaderCharge(large, 100_000));
    other.writeInbound(Unpooled.wrappedBuffer(new byte[500_000]));
    assertThat(large.usedBytes()).isEqualTo(100_000 - COVERED);
    other.finishAndReleaseAll();
  }

  @Test
  void aConnectionThatGoesGivesBackWhatItHeld() {
    receive(COVERED + 600);
    channel.close();
    assertThat(memory.usedBytes()).isZero();
    channel.finishAndReleaseAll();
  }
}
