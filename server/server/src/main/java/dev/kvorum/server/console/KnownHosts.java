package dev.kvorum.server.console;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.http.HostWhitelist;
import io.netty.util.NetUtil;
import java.util.Set;
import java.util.TreeSet;

/// The hosts under which browsers may use plain HTTP. The owner of any other name could point it at this member, and
/// so give a foreign page the origin of the console (DNS rebinding).
final class KnownHosts {
  private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  KnownHosts(ServerConfig config) {
    names.add("localhost");
    names.addAll(config.security().hostWhitelist());
    for (GoUrl url : config.listeners().advertiseClient()) {
      names.add(url.host());
    }
  }

  /// The port is ignored, because tunnels change it.
  boolean contains(String hostHeader) {
    String host = HostWhitelist.withoutPort(hostHeader);
    return names.contains("*")
        || names.contains(host)
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }
}
