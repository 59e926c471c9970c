package dev.kvorum.server.net;

import dev.kvorum.api.Encoded;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A request that arrives in the [SpillFile], because the memory budget has no room for it. Owned by the loop of its
/// connection.
///
/// If the file cannot keep up, the whole connection pauses until it has. That waits for the disk alone, and never for
/// another request, so it is safe behind a proxy.
public final class SpilledRequest {
  private final Channel channel;
  private final SpillFile file;
  private final Runnable refuse;

  /// Null once the request is closed.
  private SpillFile.@Nullable Entry entry;

  /// @param refuse runs at most once, if the file has no room or fails
  public SpilledRequest(Channel channel, Runnable refuse) {
    this.channel = channel;
    this.file = ClientMemory.spillFile(channel);
    this.refuse = refuse;
    this.entry = ClientMemory.spill(channel);
  }

  /// @param next runs when the transport may add more
  public void add(Encoded bytes, Runnable next) {
    if (entry == null || !entry.tryMove(bytes, this::written)) {
      fail();
      next.run();
    } else if (!file.isBehind()) {
      next.run();
    } else if (channel.config().isAutoRead()) {
      channel.config().setAutoRead(false);
      whenCaughtUp(() -> channel.config().setAutoRead(true));
      next.run();
    } else { // the connection is paused already, or reads only on demand
      whenCaughtUp(next);
    }
  }

  /// If the disk hangs, the connection goes on, and its large requests are refused.
  private void whenCaughtUp(Runnable then) {
    Future<?> timeout = channel.eventLoop().schedule(then, file.stallNanos(), TimeUnit.NANOSECONDS);
    file.afterWrites(
        channel.eventLoop(),
        () -> {
          if (timeout.cancel(false)) {
            then.run();
          }
        });
  }

  private void written(boolean succeeded) {
    if (!succeeded) {
      fail();
    }
  }

  private void fail() {
    if (entry != null) {
      close();
      refuse.run();
    }
  }

  public int size() {
    return entry == null ? 0 : entry.size();
  }

  /// Reads the request back, and closes it.
  ///
  /// @param then does not run if the request is closed or refused first
  public void read(Consumer<byte[]> then) {
    if (entry == null) {
      return;
    }
    entry.read(
        0,
        entry.size(),
        bytes -> {
          if (bytes == null) {
            fail();
          } else if (entry != null) {
            close();
            then.accept(bytes);
          }
        });
  }

  public void close() {
    if (entry != null) {
      entry.close();
      entry = null;
    }
  }
}
