package dev.kvorum.env;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Looks up SRV records in the DNS (RFC 2782).
public final class SrvRecords {
  /// The name servers that the system has been told of.
  public static final String SYSTEM = "dns:";

  private SrvRecords() {}

  /// Asks for `_service._tcp.domain`, also below the search domains of `resolv.conf`.
  ///
  /// @param server the DNS server, as `dns://host:port`, or [#SYSTEM]
  /// @return each record as `host:port`, by priority and then by name; empty when there is none
  /// @throws IOException when no server responds, or the name does not exist
  public static List<String> find(String server, String service, String domain) throws IOException {
    return find(server, "_" + service + "._tcp." + domain, SearchDomains.ofSystem());
  }

  /// The first name with records counts. If there is none, the failure of the name as given is reported.
  static List<String> find(String server, String name, SearchDomains search) throws IOException {
    IOException failure = null;
    for (String candidate : search.candidates(name)) {
      try {
        List<String> records = DnsQuery.records(server, candidate, "SRV");
        if (!records.isEmpty()) {
          return places(records);
        }
      } catch (IOException e) {
        failure = candidate.equals(SearchDomains.withoutDot(name)) ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return List.of();
  }

  /// A record is `priority weight port target.`
  private static List<String> places(List<String> records) {
    List<String[]> fields = new ArrayList<>();
    for (String record : records) {
      fields.add(record.split(" "));
    }
    fields.sort(Comparator.<String[]>comparingInt(record -> Integer.parseInt(record[0])).thenComparing(r -> r[3]));
    List<String> places = new ArrayList<>();
    for (String[] record : fields) {
      places.add(SearchDomains.withoutDot(record[3]) + ":" + record[2]);
    }
    return places;
  }
}
