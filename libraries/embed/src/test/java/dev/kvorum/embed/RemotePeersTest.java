package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Embedded members that reach their cluster through sockets.
@Timeout(120)
class RemotePeersTest {
  @RegisterExtension final Leftovers leftovers = new Leftovers();

  @TempDir Path directory;

  private final int port = Ports.reserve();
  private final String a = "http://127.0.0.1:" + port;
  private final String b = "http://127.0.0.1:" + Ports.reserve();

  private Kvorum.Builder member(String name, String url, String cluster) {
    return Kvorum.builder()
        .name(name)
        .dataDir(directory.resolve(name))
        .listenPeerUrls(url)
        .initialAdvertisePeerUrls(url)
        .initialCluster(cluster)
        .flag("unsafe-no-fsync", "true");
  }

  private static void assertFails(Kvorum.Builder builder, String... texts) {
    assertThatThrownBy(() -> builder.start().close())
        .isInstanceOf(KvorumException.class)
        .hasMessageContainingAll(texts);
  }

  private void assertPortIsFree() throws IOException {
    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
  }

  @Test
  void aPortInUseIsNamedAndTheOtherPortsAreReleased() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      String url = "http://" + address;
      assertFails(member("a", url, "a=" + url), address, "address already in use");
      assertFails(member("a", a, "a=" + a).listenClientUrls(url).advertiseClientUrls(url), address, "in use");
    }
    assertPortIsFree();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aDirectoryInUseIsNamedAndItsMemberGoesOn() throws IOException {
    try (Kvorum first = member("a", b, "a=" + b).start()) {
      assertFails(member("a", a, "a=" + a), directory.resolve("a") + " is in use");
      assertFails(Kvorum.builder().dataDir(directory.resolve("a")), directory.resolve("a") + " is in use");
      assertPortIsFree();
      first.client().keys().put("k", "v");
    }
  }

  @Test
  void theDirectoryOfALoneMemberIsNotTakenForOneOfACluster() throws IOException {
    Kvorum.builder().dataDir(directory.resolve("a")).start().close();
    assertFails(member("a", a, "a=" + a + ",b=" + b), directory.resolve("a") + " belongs to another cluster");
    assertPortIsFree();
  }

  @Test
  void aMemberWithoutAMajorityGivesUpAndSaysWhy() throws IOException {
    assertFails(member("a", a, "a=" + a + ",b=" + b).timeout(Duration.ofMillis(50)), "it has no leader");
    assertPortIsFree();
  }

  @Test
  void aReadReplicaServesAlthoughItIsNeverPromoted() {
    Kvorum.Builder voter = member("a", a, "a=" + a).flag("max-learners", "2");
    voter.start().close(); // an automatic founding would wait for callers
    try (Kvorum first = voter.initialClusterState("auto").start();
        Kvorum replica = member("b", b, "a=" + a).flag("max-learners", "2").flag("read-replica", "true").start()) {
      first.client().keys().put("k", "v");

      assertThat(replica.client().keys().get("k")).isPresent();
    }
  }

  @Test
  void anAutomaticStartEndsAtTheTimeout() throws IOException {
    Kvorum.Builder alone = member("a", a, "a=" + a + ",b=" + b).initialClusterState("auto");
    assertFails(alone.timeout(Duration.ofMillis(200)), "has not entered its cluster");
    assertPortIsFree();
  }

  @Test
  void aMemberThatJoinsAutomaticallyServesWhenItsStartReturns() {
    member("a", a, "a=" + a).start().close();
    String cluster = "a=" + a + ",b=" + b;
    try (Kvorum first = member("a", a, cluster).initialClusterState("auto").start()) {
      first.client().keys().put("k", "v");
      try (Kvorum second = member("b", b, cluster).initialClusterState("auto").start()) {
        assertThat(second.client().keys().get("k")).isPresent();
      }
    }
  }

  @Test
  void aFounderRestartsWithItsFirstSettingsAfterTheOthersWereRemoved() throws Exception {
    String cluster = "a=" + a + ",b=" + b;
    CompletableFuture<Kvorum> starting = member("b", b, cluster).startAsync();
    try (Kvorum first = member("a", a, cluster).flag("strict-reconfig-check", "false").start();
        Kvorum second = starting.get()) {
      first.client().keys().put("k", "v");
      first.client().members().remove(second.members().getFirst().id());
    }
    try (Kvorum again = member("a", a, cluster).start(); Etcd etcd = Etcd.connect(again.listen().getFirst() + "")) {
      assertThat(etcd.keys().get("k")).isPresent();
    }
  }
}
