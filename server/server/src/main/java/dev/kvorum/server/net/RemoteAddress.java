package dev.kvorum.server.net;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Writes a client's address as etcd's logs do.
public final class RemoteAddress {
  private RemoteAddress() {}

  public static String text(@Nullable SocketAddress remote) {
    if (remote instanceof InetSocketAddress address) {
      return NetUtil.toSocketAddressString(address);
    }
    return remote == null ? "No remote client info." : remote.toString();
  }
}
