package dev.kvorum.server.net;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/// Writes an address after the name of its network, as etcd's listen and dial errors do.
public final class NetworkAddress {
  private NetworkAddress() {}

  /// `tcp [::1]:2380`, `unix /run/etcd.sock`.
  public static String text(SocketAddress address) {
    return address instanceof InetSocketAddress port ? "tcp " + NetUtil.toSocketAddressString(port) : "unix " + address;
  }
}
