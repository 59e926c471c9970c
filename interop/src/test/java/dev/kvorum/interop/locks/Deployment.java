package dev.kvorum.interop.locks;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A cluster of processes on the loopback, with Kvorum's and etcd's `grpc-proxy` in front of it.
public final class Deployment extends Cluster {
  /// How a client reaches the cluster.
  public enum Route {
    DIRECT,
    KVORUM_PROXY,
    ETCD_PROXY
  }

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private final Path directory;
  private final Program server;
  private final Map<Route, String> proxyAddresses = new EnumMap<>(Route.class);
  private final List<ChildProcess> proxies = new ArrayList<>();
  private int restores;

  public Deployment(Path directory, Program server) {
    super(directory, Conditions.NONE);
    this.directory = directory;
    this.server = server;
  }

  public void start(int size) {
    found(Collections.nCopies(size, server), _ -> {});
    awaitService();
  }

  void startProxies() {
    startProxy(Route.KVORUM_PROXY, Repository.server());
    startProxy(Route.ETCD_PROXY, RealPrograms.directory().resolve("etcd"));
    awaitService();
  }

  private void startProxy(Route route, Path program) {
    String address = "127.0.0.1:" + Ports.reserve();
    proxyAddresses.put(route, address);
    ChildProcess proxy = new ChildProcess(route.name(), directory.resolve(route + ".log"));
    proxies.add(proxy);
    proxy.launch(
        List.of(
            program.toString(), "grpc-proxy", "start", "--endpoints=" + String.join(",", endpoints(Route.DIRECT)),
            "--listen-addr=" + address, "--advertise-client-url=" + address,
            "--data-dir=" + directory.resolve(route.name())),
        Map.of());
  }

  public String[] endpoints(Route route) {
    return route == Route.DIRECT ? clientUrls() : new String[] {proxyAddresses.get(route)};
  }

  public Etcd connect(Route route) {
    return Etcd.connect(Settings.of(endpoints(route)).within(Duration.ofSeconds(30)));
  }

  /// A client of one member.
  Etcd connectTo(int member) {
    return Etcd.connect(Settings.of(nodes().get(member).clientUrl()).within(Duration.ofSeconds(30)));
  }

  /// Waits until every member and both proxies serve.
  void awaitService() {
    nodes().forEach(member -> awaitService(member.clientUrl()));
    proxyAddresses.values().forEach(Deployment::awaitService);
  }

  private static void awaitService(String endpoint) {
    try (Etcd etcd = Etcd.connect(Settings.of(endpoint).within(START_TIMEOUT))) {
      etcd.keys().get("ready");
    }
  }

  List<ChildProcess> proxies() {
    return proxies;
  }

  public Path saveSnapshot() throws IOException, InterruptedException {
    Path file = directory.resolve("snapshot-" + restores + ".db");
    try (Etcd etcd = connectTo(0);
        OutputStream out = Files.newOutputStream(file)) {
      etcd.keys().get("ready"); // the member has applied all earlier writes
      etcd.maintenance().snapshot(out);
    }
    return file;
  }

  /// Kills all members and starts them from the snapshot, at the same addresses. The proxies keep running.
  void restore(Path snapshot) {
    restoreDataDirectories(snapshot, List.of());
    restartMembers();
  }

  /// Restores with these flags of `etcdutl`. The members first serve `firstClient` alone, on other ports.
  public void restore(Path snapshot, List<String> flags, Consumer<Etcd> firstClient) {
    restoreDataDirectories(snapshot, flags);
    kill();
    List<String> moved = new ArrayList<>();
    for (Node member : nodes()) {
      moved.add("http://127.0.0.1:" + Ports.reserve());
      serveClientsAt(member, moved.getLast());
      member.start();
      serveClientsAt(member, member.clientUrl());
    }
    moved.forEach(Deployment::awaitService);
    try (Etcd etcd = Etcd.connect(Settings.of(moved.getFirst()).within(START_TIMEOUT))) {
      firstClient.accept(etcd);
    }
    restartMembers();
  }

  private static void serveClientsAt(Node member, String url) {
    member.addFlags(List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url));
  }

  /// Writes new directories while the members still run. The restored cluster has the same ID as before.
  private void restoreDataDirectories(Path snapshot, List<String> flags) {
    restores++;
    for (Node member : nodes()) {
      String dataFlag = "--data-dir=" + member.data() + "-" + restores;
      String etcdutl = RealPrograms.directory().resolve("etcdutl").toString();
      List<String> words = new ArrayList<>(List.of(etcdutl, "snapshot", "restore", snapshot.toString()));
      words.addAll(restoreFlags(member));
      words.add(dataFlag);
      words.addAll(flags);
      Commands.run(words);
      member.addFlags(List.of(dataFlag));
    }
  }

  void restartMembers() {
    kill();
    nodes().forEach(Node::start);
    awaitService();
  }

  @Override
  public void close() {
    proxies.forEach(ChildProcess::close);
    super.close();
  }
}
