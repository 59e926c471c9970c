package dev.kvorum.interop.locks;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import dev.kvorum.interop.ServerVariables;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// A cluster of processes on the loopback, with Kvorum's and etcd's `grpc-proxy` in front of it.
public final class Deployment implements AutoCloseable {
  /// How a client reaches the cluster.
  public enum Route {
    DIRECT,
    KVORUM_PROXY,
    ETCD_PROXY
  }

  private record Member(String name, String clientUrl, String peerUrl) {}

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private final Path directory;
  private final Path server;
  private final Path realPrograms;
  private final List<Member> members = new ArrayList<>();
  private final List<Process> memberProcesses = new ArrayList<>();
  private final Map<Route, String> proxyAddresses = new EnumMap<>(Route.class);
  private final Map<Route, Process> proxyProcesses = new EnumMap<>(Route.class);
  private int restores;

  public Deployment(Path directory, Path server, Path realPrograms) {
    this.directory = directory;
    this.server = server;
    this.realPrograms = realPrograms;
  }

  public void start(int size) throws IOException {
    for (int i = 0; i < size; i++) {
      members.add(new Member("m" + i, "http://127.0.0.1:" + Ports.reserve(), "http://127.0.0.1:" + Ports.reserve()));
    }
    startMembers(members);
  }

  void startProxies() throws IOException {
    startProxy(Route.KVORUM_PROXY, Repository.server());
    startProxy(Route.ETCD_PROXY, realPrograms.resolve("etcd"));
    awaitService();
  }

  private void startMembers(List<Member> started) throws IOException {
    for (Member member : started) {
      List<String> words = new ArrayList<>(List.of(server.toString()));
      words.addAll(identity(member));
      words.add("--listen-client-urls=" + member.clientUrl());
      words.add("--advertise-client-urls=" + member.clientUrl());
      words.add("--listen-peer-urls=" + member.peerUrl());
      memberProcesses.add(launch(member.name(), words));
    }
    awaitService(started.stream().map(Member::clientUrl).toArray(String[]::new));
  }

  /// The flags that a start and a restore share. They give a restored cluster the same ID as before.
  private List<String> identity(Member member) {
    return List.of(
        "--name=" + member.name(),
        "--data-dir=" + directory.resolve(member.name() + "-" + restores),
        "--initial-advertise-peer-urls=" + member.peerUrl(),
        "--initial-cluster="
            + members.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(",")));
  }

  private void startProxy(Route route, Path program) throws IOException {
    String address = "127.0.0.1:" + Ports.reserve();
    proxyAddresses.put(route, address);
    List<String> words =
        List.of(
            program.toString(), "grpc-proxy", "start", "--endpoints=" + String.join(",", endpoints(Route.DIRECT)),
            "--listen-addr=" + address, "--advertise-client-url=" + address,
            "--data-dir=" + directory.resolve(route.name()));
    proxyProcesses.put(route, launch(route.name(), words));
  }

  private Process launch(String name, List<String> words) throws IOException {
    return ServerVariables.applyTo(builder(words))
        .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
        .start();
  }

  static ProcessBuilder builder(List<String> words) {
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    return builder;
  }

  private static String run(String... words) throws IOException, InterruptedException {
    Process process = builder(List.of(words)).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", words) + " has failed:\n" + output);
    }
    return output;
  }

  public String[] endpoints(Route route) {
    return route == Route.DIRECT
        ? members.stream().map(Member::clientUrl).toArray(String[]::new)
        : new String[] {proxyAddresses.get(route)};
  }

  public Etcd connect(Route route) {
    return Etcd.connect(Settings.of(endpoints(route)).within(Duration.ofSeconds(30)));
  }

  /// A client of one member.
  Etcd connectTo(int member) {
    return Etcd.connect(Settings.of(members.get(member).clientUrl()).within(Duration.ofSeconds(30)));
  }

  /// Waits until every member and both proxies serve.
  void awaitService() {
    members.forEach(member -> awaitService(member.clientUrl()));
    proxyAddresses.values().forEach(Deployment::awaitService);
  }

  private static void awaitService(String... endpoints) {
    try (Etcd etcd = Etcd.connect(Settings.of(endpoints).within(START_TIMEOUT))) {
      etcd.keys().get("ready");
    }
  }

  List<Process> memberProcesses() {
    return List.copyOf(memberProcesses);
  }

  List<Process> proxyProcesses() {
    return List.copyOf(proxyProcesses.values());
  }

  /// @param signal `STOP` or `CONT`
  static void signal(String signal, List<Process> processes) throws IOException, InterruptedException {
    for (Process process : processes) {
      run("sh", "-c", "kill -s " + signal + " " + process.pid());
    }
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
  void restore(Path snapshot) throws IOException, InterruptedException {
    restoreDataDirectories(snapshot, List.of());
    restartMembers();
  }

  /// Restores with these flags of `etcdutl`. The members first serve `firstClient` alone, on other ports.
  public void restore(Path snapshot, List<String> flags, Consumer<Etcd> firstClient)
      throws IOException, InterruptedException {
    restoreDataDirectories(snapshot, flags);
    kill(memberProcesses);
    List<Member> moved = new ArrayList<>();
    for (Member member : members) {
      moved.add(new Member(member.name(), "http://127.0.0.1:" + Ports.reserve(), member.peerUrl()));
    }
    startMembers(moved);
    try (Etcd etcd = Etcd.connect(Settings.of(moved.getFirst().clientUrl()).within(START_TIMEOUT))) {
      firstClient.accept(etcd);
    }
    restartMembers();
  }

  private void restoreDataDirectories(Path snapshot, List<String> flags) throws IOException, InterruptedException {
    restores++;
    for (Member member : members) {
      List<String> words =
          new ArrayList<>(
              List.of(realPrograms.resolve("etcdutl").toString(), "snapshot", "restore", snapshot.toString()));
      words.addAll(identity(member));
      words.addAll(flags);
      run(words.toArray(String[]::new));
    }
  }

  void restartMembers() throws IOException {
    kill(memberProcesses);
    memberProcesses.clear();
    startMembers(members);
    awaitService();
  }

  private static void kill(List<Process> processes) {
    processes.forEach(Process::destroyForcibly);
    try {
      for (Process process : processes) {
        process.waitFor();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    kill(proxyProcesses());
    kill(memberProcesses);
  }
}
