package dev.kvorum.server;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.net.Entrance;
import io.netty.channel.ChannelPipeline;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens the client ports of a member that is not ready, while it waits for a leader in vain. An operator then needs
/// `etcdctl cluster`. At any other time such a member accepts no connection, so that clients use the other members.
/// Thread-safe.
final class OperatorPort {
  private final Listeners.Port port;
  private final Function<List<GoUrl>, Entrance> entrance;
  private boolean isOpen;
  private boolean hasEnded;

  OperatorPort(Listeners.Port port, Function<List<GoUrl>, Entrance> entrance) {
    this.port = port;
    this.entrance = entrance;
  }

  /// @param service null to close the ports again
  synchronized void serve(@Nullable Consumer<ChannelPipeline> service) {
    if (service != null && !hasEnded) {
      isOpen = true;
      port.serve(entrance, service);
    } else if (isOpen) {
      isOpen = false;
      port.pause();
      port.connections().cutOpen();
    }
  }

  /// The member is ready, and serves the ports itself from now on.
  synchronized void end() {
    hasEnded = true;
    serve(null);
  }
}
