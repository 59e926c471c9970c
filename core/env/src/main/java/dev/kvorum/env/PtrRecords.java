package dev.kvorum.env;

import java.io.IOException;
import java.util.List;

/// All names that the DNS has for an address. The JDK's reverse lookup returns only one.
public final class PtrRecords {
  private PtrRecords() {}

  /// Asks the system's name servers, unless `nsswitch.conf` keeps host names away from the DNS.
  ///
  /// @param address 4 or 16 bytes
  /// @return without trailing dots
  /// @throws IOException if no server answers, or the address has no name
  public static List<String> find(byte[] address) throws IOException {
    boolean usesDns =
        SearchDomains.read("/etc/nsswitch.conf")
            .lines()
            .filter(line -> line.startsWith("hosts:"))
            .allMatch(line -> line.matches("[^#]*\\b(dns|resolve)\\b.*"));
    return usesDns ? find(SrvRecords.SYSTEM, address) : List.of();
  }

  /// @param server as for [SrvRecords#find]
  public static List<String> find(String server, byte[] address) throws IOException {
    StringBuilder name = new StringBuilder();
    for (int i = address.length - 1; i >= 0; i--) {
      int octet = address[i] & 0xff;
      name.append(address.length == 4 ? octet + "." : "%x.%x.".formatted(octet & 0xf, octet >> 4));
    }
    name.append(address.length == 4 ? "in-addr.arpa" : "ip6.arpa");
    return DnsQuery.records(server, name.toString(), "PTR").stream().map(SearchDomains::withoutDot).toList();
  }
}
