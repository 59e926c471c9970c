package dev.kvorum.server.net;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Writes a client's address as etcd's logs do.
public final class RemoteAddress {
  private RemoteAddress() {}

  public static String text(@Nullable SocketAddress remote) {
    if (remote instanceof InetSocketAddress address && address.getAddress() != null) {
      String host = address.getAddress().getHostAddress();
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
    return remote == null ? "No remote client info." : remote.toString();
  }
}
