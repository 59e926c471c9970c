package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SilenceTimeoutTest {
  private final Protocol protocol = new Protocol();
  private final EmbeddedChannel connection = new EmbeddedChannel(protocol);

  private static final class Protocol extends ChannelInboundHandlerAdapter implements Drainable {
    boolean hasOnlyOutputLeft;

    @Override
    public void drain() {}

    @Override
    public boolean hasOnlyOutputLeft() {
      return hasOnlyOutputLeft;
    }
  }

  @BeforeEach
  void start() {
    connection.freezeTime();
    SilenceTimeout.start(connection, 100);
  }

  private boolean isOpenAfter(long nanos) {
    connection.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
    connection.runPendingTasks();
    return connection.isOpen();
  }

  @Test
  void inputIsPassedOnAndRestartsTheTimeout() {
    assertThat(isOpenAfter(99)).isTrue();
    connection.writeInbound("input");
    assertThat(connection.inboundMessages()).containsExactly("input");
    assertThat(isOpenAfter(99)).isTrue();
    assertThat(isOpenAfter(1)).isFalse();
  }

  @Test
  void theEndOfTheLastResponseIsNotCutOff() {
    protocol.hasOnlyOutputLeft = true;
    assertThat(isOpenAfter(1_000)).isTrue();
    protocol.hasOnlyOutputLeft = false;
    assertThat(isOpenAfter(100)).isFalse();
  }
}
