package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class EventLoopsTest {
  private final EventLoops loops = new EventLoops(1);
  private final SingleThreadEventLoop loop = (SingleThreadEventLoop) loops.next();
  private final Channel channel = new NioSocketChannel();

  @Test
  void aChannelThatArrivesDuringTheEndIsClosed() throws Exception {
    loop.submit(() -> loop.addShutdownHook(() -> loop.register(channel))).sync();
    loops.end();
    loop.terminationFuture().sync();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aChannelThatArrivesAfterTheEndIsClosed() throws Exception {
    loops.end();
    loop.terminationFuture().sync();
    loop.register(channel);
    assertThat(channel.isOpen()).isFalse();
  }
}
