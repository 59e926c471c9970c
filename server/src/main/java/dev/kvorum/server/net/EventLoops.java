package dev.kvorum.server.net;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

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
}
