package dev.kvorum.daemon.systemd;

import dev.kvorum.env.Linux;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells systemd that we are ready, as sd_notify(3) does: units of `Type=notify` wait for it.
public final class InitDaemon {
  private static final Logger LOG = LoggerFactory.getLogger(InitDaemon.class);
  private static final String SOCKET_VARIABLE = "NOTIFY_SOCKET";
  private static final byte[] READY = "READY=1".getBytes(StandardCharsets.UTF_8);

  private InitDaemon() {}

  /// Notifies systemd if it listens. etcd's two log lines are written in either case.
  public static void notifyReady() {
    LOG.info("notifying init daemon");
    String path = System.getenv(SOCKET_VARIABLE);
    if (path != null && !path.isEmpty()) {
      try (Linux.Datagrams socket = connect(path)) {
        socket.send(READY);
      } catch (IOException e) {
        LOG.atError().addKeyValue("error", e.getMessage()).log("failed to notify systemd for readiness");
        return;
      }
    }
    LOG.info("successfully notified init daemon");
  }

  static Linux.Datagrams connect(String path) throws IOException {
    return Linux.find()
        .orElseThrow(() -> new IOException("systemd's sockets need Linux on amd64 or arm64, and the module env-linux"))
        .sendTo(path);
  }
}
