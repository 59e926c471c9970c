package dev.kvorum.server.peer;

import dev.kvorum.server.config.FeatureGates.Gate;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.tls.ClientTls;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// How this member's end of a connection to another is made.
///
/// @param tls null when all members are reached over plain HTTP
/// @param from the address to dial from; null for the kernel's choice
public record Dialling(@Nullable ClientTls tls, @Nullable InetAddress from) {
  public static final Dialling PLAIN = new Dialling(null, null);

  /// With the gate `SetMemberLocalAddr`, the first non-loopback address in the advertised peer URLs. On a host with
  /// several addresses, the kernel might choose one that the member's certificate does not name.
  public static @Nullable InetAddress localAddress(ServerConfig config) {
    if (!config.gates().isOn(Gate.SetMemberLocalAddr)) {
      return null;
    }
    return config.listeners().advertisePeer().stream()
        .map(url -> NetUtil.createInetAddressFromIpAddressString(url.host()))
        .filter(address -> address != null && !address.isLoopbackAddress() && !address.isAnyLocalAddress())
        .findFirst()
        .orElse(null);
  }
}
