package dev.kvorum.server.cluster;

import dev.kvorum.env.SrvRecords;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.config.founding.UrlComparison;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds a cluster's founding members in the DNS (`--discovery-srv`): each SRV record of `_etcd-server-ssl._tcp` and
/// `_etcd-server._tcp` in the domain is a member's peer URL.
///
/// This member is identified by its advertised address. The others get numbers as names, until each publishes its own
/// name.
final class SrvDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(SrvDiscovery.class);

  private final String server;
  private final UrlComparison.Names names;

  SrvDiscovery() {
    this(SrvRecords.SYSTEM, InetAddress::getByName);
  }

  /// @param server the DNS server, as [SrvRecords#find] takes it
  SrvDiscovery(String server, UrlComparison.Names names) {
    this.server = server;
    this.names = names;
  }

  /// @throws IOException when there are no records, or none for this member
  Map<String, List<GoUrl>> cluster(ServerConfig config) throws IOException {
    Map<String, GoUrl> own = new HashMap<>();
    for (GoUrl url : config.listeners().advertisePeer()) {
      own.put(addressOf(url), url);
    }
    Map<String, List<GoUrl>> cluster = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    for (String scheme : List.of("https", "http")) {
      String suffix = config.discovery().srvName().isEmpty() ? "" : "-" + config.discovery().srvName();
      String service = (scheme.equals("https") ? "etcd-server-ssl" : "etcd-server") + suffix;
      try {
        List<GoUrl> found = records(service, scheme, config.discovery().srv());
        LOG.atInfo()
            .addKeyValue("service-scheme", scheme)
            .addKeyValue("service-name", service)
            .addKeyValue("server-name", config.name())
            .addKeyValue("discovery-srv", config.discovery().srv())
            .addKeyValue("advertise-peer-urls", GoUrl.texts(config.listeners().advertisePeer()))
            .addKeyValue("found-cluster", GoUrl.texts(found))
            .log("get cluster for {} SRV", service);
        found.forEach(url -> add(url, config.name(), own, cluster, failures));
      } catch (IOException e) {
        failures.add("error querying DNS SRV records for _" + service + " " + e.getMessage());
      }
    }
    if (cluster.isEmpty()) {
      throw new IOException("error setting up initial cluster: " + String.join("; ", failures));
    }
    if (!cluster.containsKey(config.name())) {
      throw new IOException(
          "error setting up initial cluster: cannot find local etcd member \"" + config.name() + "\" in SRV records");
    }
    return cluster;
  }

  /// Adds `url` under its member's name. A URL that does not resolve is skipped.
  private void add(
      GoUrl url, String self, Map<String, GoUrl> own, Map<String, List<GoUrl>> cluster, List<String> failures) {
    GoUrl advertised;
    try {
      advertised = own.get(addressOf(url));
    } catch (IOException e) {
      failures.add(e.getMessage());
      return;
    }
    if (advertised != null && !advertised.scheme().equals(url.scheme())) {
      failures.add("bootstrap at " + url + " from DNS has scheme mismatch with expected peer " + advertised);
      return;
    }
    int number = 0;
    String name = self;
    while (advertised == null && (name.equals(self) || cluster.containsKey(name))) {
      name = Integer.toString(number++);
    }
    cluster.computeIfAbsent(name, none -> new ArrayList<>()).add(url);
  }

  private String addressOf(GoUrl url) throws IOException {
    try {
      return names.find(url.host()).getHostAddress() + ":" + url.port();
    } catch (UnknownHostException e) {
      throw new IOException("lookup " + url.host() + ": no such host", e);
    }
  }

  private List<GoUrl> records(String service, String scheme, String domain) throws IOException {
    List<GoUrl> urls = new ArrayList<>();
    for (String place : SrvRecords.find(server, service, domain)) {
      try {
        urls.add(GoUrl.parse(scheme + "://" + place));
      } catch (ValueException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    return urls;
  }
}
