package dev.kvorum.proxy;

import dev.kvorum.env.SrvRecords;
import dev.kvorum.server.config.SrvDomain;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.ServerCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds a cluster's members in the DNS (`--discovery-srv`).
///
/// Forged DNS records could redirect clients, so each member must present a certificate for the domain. A member
/// without TLS is skipped, unless the operator declares the DNS trusted.
public final class DiscoveredMembers {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveredMembers.class);

  private DiscoveredMembers() {}

  /// @throws IOException when the DNS lists no member
  public static List<Endpoint> find(SrvDomain domain, EventLoops loops) throws IOException {
    return find(SrvRecords.SYSTEM, domain, loops);
  }

  /// @param server the DNS server, as [SrvRecords#find] takes it
  static List<Endpoint> find(String server, SrvDomain domain, EventLoops loops) throws IOException {
    String suffix = domain.serviceSuffix().isEmpty() ? "" : "-" + domain.serviceSuffix();
    List<Endpoint> found = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String service : List.of("etcd-client-ssl", "etcd-client")) {
      boolean speaksTls = service.endsWith("-ssl");
      try {
        for (String place : SrvRecords.find(server, service + suffix, domain.name())) {
          Endpoint member = Endpoint.parse(place);
          if (domain.isTrusted() || speaksTls && isTrusted(member, domain, loops)) {
            found.add(member);
          } else if (!speaksTls) {
            LOG.atWarn().addKeyValue("endpoint", member.toString()).log("passed over a member without TLS");
          }
        }
      } catch (IOException e) {
        failures.add(e.getMessage());
      }
    }
    if (found.isEmpty()) {
      throw new IOException("no endpoints found in the DNS for " + domain.name() + " " + failures);
    }
    LOG.atInfo()
        .addKeyValue("srv-server", domain.name())
        .addKeyValue("endpoints", found.stream().map(Endpoint::toString).toList())
        .log("discovered cluster from SRV");
    return found;
  }

  private static boolean isTrusted(Endpoint member, SrvDomain domain, EventLoops loops) {
    try {
      ServerCheck.check(member.host(), member.port(), domain.name(), domain.trustedCaFile(), loops);
      return true;
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("endpoint", member.toString())
          .addKeyValue("error", e.getMessage())
          .log("failed to validate discovered endpoints");
      return false;
    }
  }
}
