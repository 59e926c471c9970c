package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.server.TestServer;
import dev.kvorum.server.cluster.FakeDns.Record;
import dev.kvorum.server.config.ClusterText;
import dev.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SrvDiscoveryTest {
  private static final Map<String, List<Record>> RECORDS =
      Map.of(
          "_etcd-server._tcp.example.org",
          List.of(new Record(2380, "m2.example.org"), new Record(2380, "m1.example.org"), new Record(1, "gone")),
          "_etcd-server-blue._tcp.example.org",
          List.of(new Record(4380, "m1.example.org")));

  /// `m<n>.example.org` has the address `10.0.0.<n>`.
  private static InetAddress find(String host) throws UnknownHostException {
    if (host.equals("gone")) {
      throw new UnknownHostException(host);
    }
    return InetAddress.ofLiteral(host.replaceFirst("^m(\\d)\\.example\\.org$", "10.0.0.$1"));
  }

  private static String discover(String... more) throws IOException {
    ServerConfig config =
        TestServer.parse(
            Stream.concat(
                    Stream.of("--name=self", "--discovery-srv=example.org"),
                    Stream.of(more))
                .toArray(String[]::new));
    try (FakeDns dns = new FakeDns(RECORDS)) {
      return ClusterText.of(new SrvDiscovery(dns.url(), SrvDiscoveryTest::find).cluster(config));
    }
  }

  @Test
  void theMemberFindsItselfByItsAddressAndNumbersTheOthers() throws Exception {
    assertThat(discover("--initial-advertise-peer-urls=http://10.0.0.2:2380"))
        .isEqualTo("0=http://m1.example.org:2380,self=http://m2.example.org:2380");
  }

  @Test
  void severalClustersMayShareADomain() throws Exception {
    assertThat(discover("--initial-advertise-peer-urls=http://10.0.0.1:4380", "--discovery-srv-name=blue"))
        .isEqualTo("self=http://m1.example.org:4380");
  }

  @Test
  void whoIsNotInTheRecordsIsTold() {
    assertThatThrownBy(() -> discover("--initial-advertise-peer-urls=http://10.0.0.3:2380"))
        .hasMessage("error setting up initial cluster: cannot find local etcd member \"self\" in SRV records");
  }

  @Test
  void aDomainWithoutRecordsIsNamed() {
    assertThatThrownBy(
            () -> discover("--initial-advertise-peer-urls=http://10.0.0.3:2380", "--discovery-srv-name=red"))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("error setting up initial cluster: error querying DNS SRV records for")
        .hasMessageContaining("_etcd-server-red._tcp.example.org");
  }
}
