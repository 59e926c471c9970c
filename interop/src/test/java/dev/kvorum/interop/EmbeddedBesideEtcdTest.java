package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.RequestException;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Embedded members in one cluster with a process of the real etcd. It uses only the public API of `embed`.
@CiTier
@Timeout(300)
class EmbeddedBesideEtcdTest {
  /// The logs are so short that a member which has missed [#WRITES] writes needs a snapshot.
  private static final Map<String, String> FLAGS =
      Map.of("snapshot-count", "20", "snapshot-catchup-entries", "5", "strict-reconfig-check", "false");

  private static final int WRITES = 30;

  @TempDir Path directory;

  private final Map<String, String> peerUrls = new TreeMap<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened.reversed()) {
      resource.close();
    }
  }

  @Test
  void twoEmbeddedMembersAndEtcdSurviveEachOthersRestarts() throws Exception {
    List.of("a", "b", "etcd").forEach(this::reservePeerUrl);
    Node process = launchEtcd();
    CompletableFuture<Kvorum> starting = embedded("b").startAsync();
    List<Server> servers = List.of(serverOf(embedded("a").start()), serverOf(starting.get()), serverOf(process));
    for (int i = 0; i < servers.size(); i++) {
      Server server = servers.get(i);
      makeLeader(servers.get((i + 1) % servers.size()), servers);
      takeAway(server, server.stop, servers);
      makeLeader(server, servers);
      takeAway(server, server.kill, servers);
    }
    assertAgreement(servers);
  }

  @Test
  void anEmbeddedMemberJoinsARunningEtcd() throws Exception {
    reservePeerUrl("etcd");
    Server etcd = serverOf(launchEtcd());
    etcd.awaitWrites();
    reservePeerUrl("a");
    long id = etcd.client.members().addLearner(List.of(peerUrls.get("a"))).id();
    Server joined = serverOf(embedded("a").initialClusterState("existing").start());
    while (!promote(etcd, id)) {
      etcd.awaitWrites();
    }
    List<Server> servers = List.of(etcd, joined);
    joined.awaitWrites();
    joined.stop.run();
    joined.start.run();
    joined.awaitWrites();
    assertThat(etcd.client.members().list()).extracting(member -> member.name()).containsOnly("a", "etcd");
    assertAgreement(servers);
  }

  private static boolean promote(Server leader, long id) {
    try {
      leader.client.members().promote(id);
      return true;
    } catch (RequestException e) {
      assertThat(e).hasMessageContaining("in sync with leader");
      return false;
    }
  }

  private void takeAway(Server server, Action end, List<Server> all) throws Exception {
    end.run();
    for (Server other : all) {
      if (other != server) {
        other.awaitWrites();
      }
    }
    server.start.run();
    server.awaitWrites();
  }

  private static void makeLeader(Server wanted, List<Server> all) throws InterruptedException {
    long id = wanted.client.maintenance().status().member();
    while (!wanted.client.maintenance().status().isLeader()) {
      wanted.awaitWrites();
      for (Server server : all) {
        try {
          server.client.maintenance().moveLeader(id);
        } catch (RequestException notTheLeader) {
          continue;
        }
      }
    }
  }

  private void assertAgreement(List<Server> servers) throws InterruptedException {
    for (Server server : servers) {
      server.stopWriting();
    }
    long revision = servers.getFirst().client.keys().repeating().put("last", "").revision();
    Set<Integer> hashes = new HashSet<>();
    for (Server server : servers) {
      Set<String> keys =
          server.client.keys().get(KeyRange.all()).keyValues().stream()
              .map(found -> found.key().toString())
              .collect(Collectors.toSet());
      assertThat(acknowledged).as("writes that " + server.name + " has lost").allMatch(keys::contains);
      hashes.add(server.client.maintenance().hashKeys(revision).hash());
    }
    assertThat(hashes).hasSize(1);
  }

  private void reservePeerUrl(String name) {
    peerUrls.put(name, "http://127.0.0.1:" + Ports.reserve());
  }

  private String initialCluster() {
    return peerUrls.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
  }

  private Kvorum.Builder embedded(String name) {
    String url = Objects.requireNonNull(peerUrls.get(name));
    Kvorum.Builder builder =
        Kvorum.builder()
            .name(name)
            .dataDir(directory.resolve(name))
            .listenPeerUrls(url)
            .initialAdvertisePeerUrls(url)
            .initialCluster(initialCluster());
    FLAGS.forEach(builder::flag);
    return builder;
  }

  private Node launchEtcd() {
    String url = peerUrls.get("etcd");
    List<String> flags = new ArrayList<>(List.of("--name=etcd", "--initial-cluster=" + initialCluster()));
    flags.addAll(List.of("--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url));
    FLAGS.forEach((name, value) -> flags.add("--" + name + "=" + value));
    Node process = Node.alone(RealPrograms.etcd(), directory, flags.toArray(String[]::new));
    opened.add(process);
    process.start();
    return process;
  }

  private Server serverOf(Kvorum kvorum) {
    opened.add(kvorum);
    EmbeddedMember member = kvorum.members().getFirst();
    return new Server(member.name(), kvorum.client(), member::stop, member::kill, member::restart);
  }

  private Server serverOf(Node process) {
    process.awaitOutput(Node.READY);
    Etcd client = Etcd.connect(process.clientUrl());
    opened.add(client);
    return new Server("etcd", client, process::stop, process::kill, process::serve);
  }

  private interface Action {
    void run() throws Exception;
  }

  /// A member of either kind, with a thread that writes new keys through it all the time.
  private final class Server {
    final String name;
    final Etcd client;
    final Action stop;
    final Action kill;
    final Action start;
    private final Semaphore writes = new Semaphore(0);
    private final Thread writer;
    private volatile boolean writing = true;

    Server(String name, Etcd client, Action stop, Action kill, Action start) {
      this.name = name;
      this.client = client;
      this.stop = stop;
      this.kill = kill;
      this.start = start;
      this.writer = Thread.ofPlatform().daemon().start(this::write);
      opened.add(this::stopWriting);
    }

    private void write() {
      for (int i = 0; writing; i++) {
        try {
          client.keys().within(Duration.ofSeconds(2)).put(name + "/" + i, "value");
          acknowledged.add(name + "/" + i);
          writes.release();
        } catch (RequestException unavailable) {
          continue;
        }
      }
    }

    void awaitWrites() throws InterruptedException {
      writes.drainPermits();
      writes.acquire(WRITES);
    }

    void stopWriting() throws InterruptedException {
      writing = false;
      writer.join();
    }
  }
}
