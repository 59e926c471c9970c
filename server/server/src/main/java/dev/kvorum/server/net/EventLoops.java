package dev.kvorum.server.net;

import dev.kvorum.env.Borrower;
import dev.kvorum.env.ThreadPool;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// The threads that carry connections, accepted and dialled, with the allocator of the connections' buffers and the
/// source of threads for the work that would block them.
public final class EventLoops extends MultiThreadIoEventLoopGroup {
  private static final Function<String, ThreadFactory> DAEMONS =
      name -> Thread.ofPlatform().daemon().name(name).factory();

  private final ByteBufAllocator allocator;
  private final Function<String, ThreadFactory> blocking;
  private volatile boolean ended;

  public EventLoops(int threads) {
    this("connections", threads);
  }

  /// Loops for a process of our own: daemon threads, and the buffer pool of the process.
  ///
  /// @param name of its threads, with a number behind it
  public EventLoops(String name, int threads) {
    this(threads, new DefaultThreadFactory(name, true), ByteBufAllocator.DEFAULT, DAEMONS);
  }

  /// Loops for a library: `threads` makes every thread, and no buffer is pooled.
  ///
  /// @param threads returns the factory for a kind of threads, such as `name` or `lookup`
  public EventLoops(String name, int count, Function<String, ThreadFactory> threads) {
    this(count, threads.apply(name), new HeapAllocator(), threads);
  }

  private EventLoops(
      int count, ThreadFactory threads, ByteBufAllocator allocator, Function<String, ThreadFactory> blocking) {
    super(count, threads, NioIoHandler.newFactory());
    this.allocator = allocator;
    this.blocking = blocking;
  }

  /// Whether the caller may do the work of `loop` at once: it is on that thread, and not inside a borrowed turn.
  public static boolean isCurrent(EventExecutor loop) {
    return loop.inEventLoop() && !Borrower.isBorrowing();
  }

  /// The allocator for the connections of `loop`.
  public static ByteBufAllocator allocatorOf(Executor loop) {
    return loop instanceof Loop ours ? ours.group().allocator : ByteBufAllocator.DEFAULT;
  }

  /// Makes threads for work that would block `loop`.
  ///
  /// @param kind the name of the threads
  public static ThreadFactory blockingThreads(Executor loop, String kind) {
    return (loop instanceof Loop ours ? ours.group().blocking : DAEMONS).apply(kind);
  }

  /// Runs `work` on a new one of the [#blockingThreads].
  public static void startBlocking(Executor loop, String kind, Runnable work) {
    blockingThreads(loop, kind).newThread(work).start();
  }

  public ByteBufAllocator allocator() {
    return allocator;
  }

  /// Closes all connections and ends the threads, without waiting for that. Tasks that arrive later are discarded: a
  /// member may still answer a call whose connection is closed, and must not fail because of that.
  public void end() {
    ended = true;
    shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /// Each thread may borrow a member's idle loops. Netty runs the borrowed turns after it has read from all ready
  /// connections, so their requests form one batch.
  @Override
  protected IoEventLoop newChild(Executor threads, IoHandlerFactory handlers, Object... arguments) {
    Executor starter = task -> ThreadPool.executeOrReport(threads, task);
    AtomicReference<Loop> loop = new AtomicReference<>();
    loop.set(new Loop(this, body -> starter.execute(() -> Objects.requireNonNull(loop.get()).runAs(body)), handlers));
    return Objects.requireNonNull(loop.get());
  }

  private static final class Loop extends SingleThreadIoEventLoop {
    /// Netty's own future would start the thread of its `GlobalEventExecutor`, which outlives the loops.
    private final Promise<Void> terminated = ImmediateEventExecutor.INSTANCE.newPromise();

    Loop(EventLoops group, Executor threads, IoHandlerFactory handlers) {
      super(group, threads, handlers);
    }

    EventLoops group() {
      return (EventLoops) parent();
    }

    /// @param body all that the loop's thread does
    void runAs(Runnable body) {
      Borrower.register(this);
      try {
        body.run();
      } finally {
        terminated.trySuccess(null);
      }
    }

    @Override
    public void execute(Runnable task) {
      try {
        super.execute(task);
      } catch (RejectedExecutionException e) {
        if (!group().ended) {
          throw e;
        }
      }
    }

    /// At its end, Netty closes the registered channels once, and then still runs tasks. A connection that is accepted
    /// or dialled at that time would stay open.
    @Override
    public ChannelFuture register(Channel channel) {
      ChannelFuture registered = super.register(channel);
      try {
        super.execute(() -> closeIfEnding(channel));
      } catch (RejectedExecutionException e) {
        closeIfEnding(channel);
      }
      return registered;
    }

    private void closeIfEnding(Channel channel) {
      if (isShuttingDown()) {
        channel.unsafe().closeForcibly();
      }
    }

    @Override
    public Future<?> terminationFuture() {
      return terminated;
    }
  }
}
