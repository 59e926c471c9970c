package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TcpDialTest {
  private final EmbeddedChannel clock = new EmbeddedChannel();
  private final List<ChannelPromise> attempts = new ArrayList<>();

  private Future<Channel> dialTwoAddresses() {
    clock.freezeTime();
    return TcpDial.connect(
        clock.eventLoop(),
        List.of(InetSocketAddress.createUnresolved("a", 1), InetSocketAddress.createUnresolved("b", 1)),
        _ -> {
          attempts.add(new DefaultChannelPromise(new EmbeddedChannel(), clock.eventLoop()));
          return attempts.getLast();
        });
  }

  private void advance(int millis) {
    clock.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    clock.runPendingTasks();
  }

  @Test
  void aSilentAddressIsOvertakenAndClosed() {
    Future<Channel> connected = dialTwoAddresses();
    advance(299);
    assertThat(attempts).hasSize(1);
    advance(1);
    attempts.get(1).setSuccess();
    assertThat(connected.getNow()).isSameAs(attempts.get(1).channel());
    assertThat(attempts).map(attempt -> attempt.channel().isOpen()).containsExactly(false, true);
  }

  @Test
  void aFailureStartsTheNextAttemptAtOnceAndTheFirstFailureIsReported() {
    Future<Channel> connected = dialTwoAddresses();
    attempts.get(0).setFailure(new IOException("first"));
    attempts.get(1).setFailure(new IOException("second"));
    advance(300);
    assertThat(attempts).hasSize(2);
    assertThat(connected.cause()).hasMessage("first");
  }
}
