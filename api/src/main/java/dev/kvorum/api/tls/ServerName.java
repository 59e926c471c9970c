package dev.kvorum.api.tls;

import dev.kvorum.api.net.Addresses;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.StandardConstants;

/// The server name indication (SNI) that Go sends. The JDK's own class refuses a name with an underscore, and by
/// default the JDK sends no name that lacks a dot.
public final class ServerName extends SNIServerName {
  private ServerName(String name) {
    super(StandardConstants.SNI_HOST_NAME, name.getBytes(StandardCharsets.UTF_8));
  }

  /// @return no name for an address or an empty host; otherwise `host` without trailing dots (RFC 6066, section 3)
  public static List<SNIServerName> of(String host) {
    int end = host.length();
    while (end > 0 && host.charAt(end - 1) == '.') {
      end--;
    }
    return end == 0 || Addresses.parse(host) != null ? List.of() : List.of(new ServerName(host.substring(0, end)));
  }
}
