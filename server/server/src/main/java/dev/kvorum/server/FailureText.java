package dev.kvorum.server;

import dev.kvorum.env.FailureReason;
import dev.kvorum.server.net.NetworkAddress;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.UnresolvedAddressException;
import org.jspecify.annotations.Nullable;

/// Failures of listening sockets in the words operators of etcd search for.
final class FailureText {
  private FailureText() {}

  /// `listen tcp 127.0.0.1:2380: bind: address already in use`.
  static IOException cannotListen(SocketAddress address, Exception failure) {
    return new IOException("listen " + NetworkAddress.text(address) + ": bind: " + bindReason(failure), failure);
  }

  private static String bindReason(Throwable failure) {
    for (@Nullable Throwable at = failure; at != null; at = at.getCause()) {
      if (at instanceof UnresolvedAddressException) {
        return "no such host";
      }
      if (at instanceof SocketException && at.getMessage() != null) {
        return FailureReason.lowerFirst(at.getMessage().replaceFirst(" \\(.*\\)$", ""));
      }
    }
    return FailureReason.lowerFirst(String.valueOf(failure.getMessage()));
  }
}
