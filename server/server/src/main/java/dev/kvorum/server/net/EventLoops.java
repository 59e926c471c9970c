package dev.kvorum.server.net;

import dev.kvorum.env.Borrower;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/// The threads that carry connections, accepted and dialled, however many listeners there are. They keep no process
/// alive.
public final class EventLoops extends MultiThreadIoEventLoopGroup {
  public EventLoops(int threads) {
    this("connections", threads);
  }

  /// @param name of its threads, with a number behind it
  public EventLoops(String name, int threads) {
    super(threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
  }

  /// Whether the caller may do the work of `loop` at once: it is on that thread, and not inside a borrowed turn.
  public static boolean isCurrent(EventExecutor loop) {
    return loop.inEventLoop() && !Borrower.isBorrowing();
  }

  /// Each thread may borrow a member's idle loops. Netty runs the borrowed turns after it has read from all ready
  /// connections, so their requests form one batch.
  @Override
  protected IoEventLoop newChild(Executor threads, IoHandlerFactory handlers, Object... arguments) {
    AtomicReference<IoEventLoop> loop = new AtomicReference<>();
    Executor borrowing =
        body ->
            threads.execute(
                () -> {
                  Borrower.register(Objects.requireNonNull(loop.get()));
                  body.run();
                });
    IoEventLoop child = super.newChild(borrowing, handlers, arguments);
    loop.set(child);
    return child;
  }
}
