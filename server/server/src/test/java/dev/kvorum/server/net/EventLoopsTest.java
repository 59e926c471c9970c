package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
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
  void aThreadThatTheSystemRefusesIsReportedAsUncaught() throws Exception {
    OutOfMemoryError refusal = new OutOfMemoryError("unable to create native thread");
    ThreadFactory refusing =
        task -> {
          throw refusal;
        };
    EventLoops withoutThreads = new EventLoops("refused", 1, kind -> refusing);
    CompletableFuture<Throwable> reported = new CompletableFuture<>();

    // Netty's acceptor catches whatever the registration of a connection throws, and so does this task.
    Thread.ofPlatform()
        .uncaughtExceptionHandler((thread, error) -> reported.complete(error))
        .start(new FutureTask<>(() -> withoutThreads.register(channel)))
        .join();

    assertThat(reported).isCompletedWithValue(refusal);
  }

  @Test
  void aChannelThatArrivesAfterTheEndIsClosed() throws Exception {
    loops.end();
    loop.terminationFuture().sync();
    loop.register(channel);
    assertThat(channel.isOpen()).isFalse();
  }
}
