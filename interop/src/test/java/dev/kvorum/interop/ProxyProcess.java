package dev.kvorum.interop;

import dev.kvorum.rig.ChildProcess;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The process of a proxy on a loopback port.
public abstract class ProxyProcess extends ChildProcess {
  protected final int port = Ports.reserve();

  protected ProxyProcess(String name, Path directory) {
    super(name, directory.resolve("proxy.log"));
  }

  public final String address() {
    return "127.0.0.1:" + port;
  }

  /// Returns when the proxy listens.
  protected final void listen(List<String> command, Map<String, String> variables) {
    launch(command, variables);
    Await.slowly(() -> this + " listens:\n" + logTail(), Await.LONG, () -> hasEnded() || isListening());
    requireNotEnded();
  }

  /// Debian installs the proxies in a directory that is not on every user's path.
  protected static String program(String name) {
    Path installed = Path.of("/usr/sbin", name);
    return Files.isExecutable(installed) ? installed.toString() : name;
  }

  private boolean isListening() throws IOException {
    try {
      new Socket(InetAddress.getLoopbackAddress(), port).close();
      return true;
    } catch (ConnectException e) {
      return false;
    }
  }
}
