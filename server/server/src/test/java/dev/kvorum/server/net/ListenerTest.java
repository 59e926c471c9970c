package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.testing.Ports;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ListenerTest {
  private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final EventLoops loops = new EventLoops(2);

  @AfterEach
  void end() {
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /// Says a word to everyone, and leaves.
  private static void greet(ChannelPipeline pipeline) {
    pipeline.addLast(
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object message) {
            context.writeAndFlush(message).addListener(written -> context.close());
          }
        });
  }

  private static Socket connect(Listener listener) throws IOException {
    Socket socket = new Socket(listener.address().getAddress(), listener.address().getPort());
    socket.setSoTimeout(20_000);
    return socket;
  }

  @Test
  void whoComesBeforeAnybodyServesWaits() throws Exception {
    Listener listener = Listener.bind(ANY, loops, Connections.unlimited());
    try (Socket early = connect(listener)) {
      early.getOutputStream().write("hello".getBytes(StandardCharsets.US_ASCII));
      listener.serve(Entrance.OPEN, ListenerTest::greet);
      assertThat(early.getInputStream().readAllBytes()).asString().isEqualTo("hello");
    } finally {
      listener.stop();
    }
  }

  @Test
  void anAddressIsTakenOnceAndGivenBack() throws Exception {
    InetSocketAddress reserved = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    Listener first = Listener.bind(reserved, loops, Connections.unlimited());
    assertThatThrownBy(() -> Listener.bind(first.address(), loops, Connections.unlimited()))
        .isInstanceOf(IOException.class)
        .hasRootCauseInstanceOf(BindException.class);
    first.stop();
    Listener.bind(first.address(), loops, Connections.unlimited()).stop();
  }

  @Test
  void anAddressIsGivenBackWhileItsLoopIsTooBusyToSelect() throws Exception {
    InetSocketAddress reserved = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    Listener listener = Listener.bind(reserved, loops, Connections.unlimited());
    loops.forEach(loop -> keepBusy(loop, 40));

    listener.stop();

    new ServerSocket(reserved.getPort(), 1, reserved.getAddress()).close();
  }

  /// Each task queues the next, so the loop runs other tasks between them, but does no I/O.
  private static void keepBusy(Executor loop, int tasks) {
    loop.execute(
        () -> {
          long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(5);
          while (System.nanoTime() - end < 0) {
            Thread.onSpinWait();
          }
          if (tasks > 1) {
            keepBusy(loop, tasks - 1);
          }
        });
  }
}
