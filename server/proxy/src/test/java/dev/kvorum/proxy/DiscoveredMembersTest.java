package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.Kvorum;
import dev.kvorum.server.cluster.FakeDns;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.TestAuthority;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscoveredMembersTest {
  private static final String DOMAIN = "example.org";

  @TempDir Path directory;
  private final EventLoops loops = new EventLoops(1);
  private final List<Kvorum> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(Kvorum::close);
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private FakeDns.Record memberWith(TestAuthority.Issued certificate) throws Exception {
    Path home = Files.createTempDirectory(directory, "member");
    certificate.write(home.resolve("cert"), home.resolve("key"));
    servers.add(
        Kvorum.builder()
            .listenClientUrls("https://127.0.0.1:0")
            .advertiseClientUrls("https://127.0.0.1:0")
            .flag("cert-file", home.resolve("cert").toString())
            .flag("key-file", home.resolve("key").toString())
            .start());
    return new FakeDns.Record(servers.getLast().listen().getFirst().getPort(), "127.0.0.1");
  }

  private List<Endpoint> find(FakeDns dns, String flag) throws IOException {
    List<String> words = List.of("gateway", "start", "--discovery-srv=" + DOMAIN, flag);
    StartRequest.Forward start = (StartRequest.Forward) Arguments.read("etcd", words, Map.of(), () -> "");
    return DiscoveredMembers.find(dns.url(), start.config().domain(), loops);
  }

  @Test
  void whoIsFoundInTheDnsMustShowACertificateForTheDomain() throws Exception {
    TestAuthority authority = new TestAuthority("authority");
    FakeDns.Record right = memberWith(authority.issue("member", DOMAIN));
    FakeDns.Record ofAnotherName = memberWith(authority.issue("member", "example.net"));
    FakeDns.Record ofAStranger = memberWith(new TestAuthority("stranger").issue("member", DOMAIN));
    try (FakeDns dns =
        new FakeDns(
            Map.of(
                "_etcd-client-ssl._tcp." + DOMAIN, List.of(ofAnotherName, ofAStranger, right),
                "_etcd-client._tcp." + DOMAIN, List.of(new FakeDns.Record(Ports.reserve(), "127.0.0.1"))))) {
      assertThat(find(dns, "--trusted-ca-file=" + authority.write(directory.resolve("ca"))))
          .extracting(Endpoint::port)
          .containsExactly(right.port());
      assertThat(find(dns, "--insecure-discovery")).hasSize(4);
    }
  }
}
