package dev.kvorum.interop.recipefaults;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.Settings;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.recipefaults.TestCluster;
import dev.kvorum.testing.Ports;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three server processes on the loopback, in real time.
final class ProcessCluster implements TestCluster, AutoCloseable {
  private record Node(String name, String clientUrl, int peerPort, PeerRelay relay) {}

  private final Path program;
  private final Path directory;
  private final List<Node> nodes = new ArrayList<>();
  private final Process[] processes = new Process[SIZE];
  /// By peer URL. Each future completes at the end of a partition.
  private final Map<String, CompletableFuture<Boolean>> partitions = new ConcurrentHashMap<>();
  /// Several threads, so that the threads of a client process run in parallel.
  private final ForkJoinPool carriers =
      new ForkJoinPool(4, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true);

  ProcessCluster(Path program, Path directory) {
    this.program = program;
    this.directory = directory;
  }

  /// Returns when all members serve.
  void start() throws IOException {
    for (int i = 1; i <= SIZE; i++) {
      int peerPort = Ports.reserve();
      String clientUrl = "http://127.0.0.1:" + Ports.reserve();
      nodes.add(new Node("member-" + i, clientUrl, peerPort, new PeerRelay(peerPort, this::awaitConnected)));
    }
    IntStream.range(0, SIZE).forEach(this::launch);
    for (int i = 0; i < SIZE; i++) {
      try (Etcd etcd = client(i, Duration.ofMinutes(3))) {
        etcd.keys().get("ready");
      }
    }
  }

  private void awaitConnected(String peerUrl) {
    partitions.getOrDefault(peerUrl, CompletableFuture.completedFuture(true)).join();
  }

  private void launch(int member) {
    Node node = nodes.get(member);
    String all = nodes.stream().map(each -> each.name + "=" + each.relay.url()).collect(Collectors.joining(","));
    ProcessBuilder builder =
        new ProcessBuilder(
            program.toString(), "--name=" + node.name, "--data-dir=" + directory.resolve(node.name),
            "--listen-client-urls=" + node.clientUrl, "--advertise-client-urls=" + node.clientUrl,
            "--listen-peer-urls=http://127.0.0.1:" + node.peerPort, "--initial-advertise-peer-urls=" + node.relay.url(),
            "--initial-cluster=" + all, "--heartbeat-interval=50", "--election-timeout=500");
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    File log = directory.resolve(node.name + ".log").toFile();
    processes[member] = launch(builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log)));
  }

  private static Process launch(ProcessBuilder builder) {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Etcd client(int member, Duration timeout) {
    return Etcd.connect(Settings.of(nodes.get(member).clientUrl).within(timeout));
  }

  @Override
  public Scheduler clock() {
    return new Scheduler() {
      @Override
      public long nanos() {
        return System.nanoTime();
      }

      @Override
      public void after(long nanos, Runnable task) {
        if (!carriers.isShutdown()) {
          // a timer costs more than a delay below a millisecond is worth
          carriers.schedule(task, nanos < 1_000_000 ? 0 : nanos, TimeUnit.NANOSECONDS);
        }
      }
    };
  }

  @Override
  public boolean hasManualClock() {
    return false;
  }

  @Override
  public void advance(Duration time) {
    new CompletableFuture<Boolean>().completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS).join();
  }

  @Override
  public Calls connect(Random random) {
    List<String> endpoints = new ArrayList<>(nodes.stream().map(Node::clientUrl).toList());
    Collections.shuffle(endpoints, random);
    return new Cluster(ClusterSettings.of(endpoints));
  }

  @Override
  public boolean isLeader(int member) {
    try (Etcd etcd = client(member, Duration.ofMillis(300))) {
      return etcd.maintenance().status().isLeader();
    } catch (RequestException e) {
      return false;
    }
  }

  @Override
  public Runnable inject(Fault fault, int member) {
    return switch (fault) {
      case KILL -> {
        kill(processes[member]);
        yield () -> launch(member);
      }
      case PAUSE -> {
        signal("STOP", member);
        yield () -> signal("CONT", member);
      }
      case PARTITION -> {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        partitions.put(nodes.get(member).relay.url(), end);
        yield () -> end.complete(true);
      }
    };
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }

  private void signal(String signal, int member) {
    ProcessBuilder kill = new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + processes[member].pid());
    if (!processes[member].isAlive() || launch(kill).onExit().join().exitValue() != 0) {
      throw new IllegalStateException(nodes.get(member).name + " has ended; its log is in " + directory);
    }
  }

  @Override
  public void close() throws IOException {
    Stream.of(processes).filter(Objects::nonNull).forEach(ProcessCluster::kill);
    partitions.values().forEach(end -> end.complete(true));
    carriers.shutdownNow();
    for (Node node : nodes) {
      node.relay.close();
    }
  }
}
