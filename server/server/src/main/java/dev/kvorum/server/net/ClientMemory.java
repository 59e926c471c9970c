package dev.kvorum.server.net;

import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.MultithreadEventExecutorGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the connections of a server's clients within the plan of memory. Each is counted in the plan while it is open,
/// and is measured by a [ConnectionMemory]. The methods are called on the event loop of a new connection.
public final class ClientMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

  /// What an idle connection takes, without and with TLS.
  private static final long PLAIN_BYTES = 4 * 1024;

  private static final long TLS_BYTES = 8 * 1024;

  /// Half of it lies outside the heap.
  private static final long NATIVE_TLS_BYTES = 16 * 1024;

  private static final AttributeKey<SpillFile> SPILL_FILE = AttributeKey.valueOf(ClientMemory.class, "spill");

  private final MemoryBudget memory;
  private final SpillFile spillFile;
  private final Map<EventLoop, LoopConnections> byLoop = new ConcurrentHashMap<>();

  /// Whether a refusal has been logged since the last accepted connection.
  private volatile boolean isRefusing;

  public ClientMemory(MemoryBudget memory, SpillFile spillFile) {
    this.memory = memory;
    this.spillFile = spillFile;
  }

  /// Counts `connection`, or closes it if there is no memory for it.
  ///
  /// @return false if it was closed
  public boolean tryAdd(Channel connection) {
    if (memory.hasRoomForConnection()) {
      isRefusing = false;
      add(connection);
      return true;
    }
    if (!isRefusing) {
      isRefusing = true;
      LOG.atWarn()
          .addKeyValue("remote-addr", RemoteAddress.text(connection.remoteAddress()))
          .addKeyValue("connection-bytes", memory.connectionBytes())
          .log("no memory for more client connections; closing new ones");
    }
    memory.countClosedConnections(1);
    Connections.cut(connection);
    return false;
  }

  /// Counts a connection that must be served however many others there are.
  public void add(Channel connection) {
    LoopConnections loop = byLoop.computeIfAbsent(connection.eventLoop(), this::newLoop);
    connection.attr(SPILL_FILE).set(spillFile);
    ConnectionMemory measured = new ConnectionMemory(connection, loop);
    connection.pipeline().addFirst(measured);
    SslHandler tls = connection.pipeline().get(SslHandler.class);
    if (tls instanceof MemoryHolder records) {
      ConnectionMemory.add(connection, records);
    }
    long bytes = tls == null ? PLAIN_BYTES : tls.engine() instanceof OpenSslEngine ? NATIVE_TLS_BYTES : TLS_BYTES;
    memory.countConnection(bytes);
    loop.add(measured);
    connection
        .closeFuture()
        .addListener(
            closed -> {
              loop.remove(measured);
              memory.countConnection(-bytes);
            });
  }

  /// The file of an added connection.
  static SpillFile spillFile(Channel connection) {
    return connection.attr(SPILL_FILE).get();
  }

  /// Opens an entry in that file.
  static SpillFile.Entry spill(Channel connection) {
    ClientId client = ClientId.of(Login.NOBODY, null, RemoteAddress.text(connection.remoteAddress()));
    return spillFile(connection).open(client, connection.eventLoop());
  }

  private LoopConnections newLoop(EventLoop loop) {
    int loops = loop.parent() instanceof MultithreadEventExecutorGroup group ? group.executorCount() : 1;
    return new LoopConnections(loop, memory, loops);
  }
}
