package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Finds members by the DNS (`--discovery-srv`): each SRV record of `_etcd-client-ssl._tcp` and `_etcd-client._tcp` in
/// the domain is an endpoint.
final class SrvEndpoints {
  private SrvEndpoints() {}

  /// Asks for the records of one service in the domain, each as `host:port`.
  interface Records {
    List<String> find(String service) throws IOException;
  }

  /// @param name which cluster of the domain; empty when there is but one
  /// @param takesInsecure whether to take members without TLS, too
  /// @param err is told of those that are not taken
  /// @throws ToolException when neither service is known
  static List<String> find(Records records, String name, boolean takesInsecure, Output err) throws ToolException {
    String suffix = name.isEmpty() ? "" : "-" + name;
    List<String> endpoints = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    add("https://", "etcd-client-ssl" + suffix, records, endpoints, failures);
    int secure = endpoints.size();
    add("http://", "etcd-client" + suffix, records, endpoints, failures);
    if (failures.size() == 2) {
      throw new ToolException(ExitStatus.ERROR, "dns lookup errors: " + String.join(" and ", failures));
    }
    if (takesInsecure) {
      return endpoints;
    }
    for (String endpoint : endpoints.subList(secure, endpoints.size())) {
      err.line("ignoring discovered insecure endpoint " + GoText.quote(endpoint));
    }
    return endpoints.subList(0, secure);
  }

  private static void add(
      String scheme, String service, Records records, List<String> endpoints, List<String> failures) {
    try {
      for (String place : records.find(service)) {
        endpoints.add(scheme + place);
      }
    } catch (IOException e) {
      failures.add("error querying DNS SRV records for _" + service + " " + e.getMessage());
    }
  }
}
