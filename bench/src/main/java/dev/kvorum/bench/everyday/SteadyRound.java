package dev.kvorum.bench.everyday;

import dev.kvorum.bench.load.GoClient;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Work;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// One round of `steady` or `crowd` on one cluster. The puts run without a break from the cluster's first answer to
/// the end of the round. A phase is a measured part of that time.
final class SteadyRound {
  private static final Duration COLD = Duration.ofSeconds(1);

  /// @param cores CPU seconds per second, of all members together
  /// @param memory at the end of the phase
  private record Phase(String name, double seconds, double cores, Memory memory) {}

  /// The largest values among the members.
  ///
  /// @param privateBytes resident, without mapped files
  private record Memory(long residentBytes, long privateBytes) {}

  private final Steady options;
  private final Steady.Setup setup;
  private final MeasuredCluster cluster;
  private final Figures figures;
  private final List<Phase> phases = new ArrayList<>();
  /// Of the processes that the rolling restart has stopped.
  private double stoppedCpuSeconds;

  SteadyRound(Steady options, Steady.Setup setup, MeasuredCluster cluster, Figures figures) {
    this.options = options;
    this.setup = setup;
    this.cluster = cluster;
    this.figures = figures;
  }

  /// @param program the result of [GoClient#build]
  void run(Path program) throws IOException, InterruptedException {
    if (options.cpus() > 0) {
      cluster.limitCpu(options.cpus());
    }
    List<String> commandLine = new ArrayList<>();
    commandLine.add(program.toString());
    commandLine.add("-request=" + setup.request());
    commandLine.add("-rate=" + setup.rate());
    commandLine.add("-keys=" + options.keys());
    commandLine.add("-value-size=" + options.valueBytes());
    if (setup.tls()) {
      cluster.useMutualTls(new TlsFiles(cluster.directory()));
      commandLine.add("-certificates=" + cluster.directory());
    }
    cluster.nodes().forEach(member -> commandLine.add(member.clientUrl()));
    try (GoClient client = new GoClient(commandLine)) {
      if (options.idleSeconds() > 0) {
        measureIdle(client);
      }
      start(client);
      if (options.crowdClients() > 0) {
        measure(client, "during the connects", () -> connectCrowd(client));
      } else {
        measureSteady(client);
      }
      client.stopPuts();
      for (Phase phase : phases) {
        report(phase, client.puts(phase.name()));
      }
    }
  }

  /// Returns at the first answer. A member that is ready later must not hide the cold start of the others.
  private void start(GoClient client) throws IOException, InterruptedException {
    cluster.nodes().forEach(Node::start);
    client.awaitAnyHealthy(cluster.nodes());
  }

  private void awaitAllHealthy(GoClient client) throws IOException, InterruptedException {
    for (Node member : cluster.nodes()) {
      client.awaitAnyHealthy(List.of(member));
    }
  }

  private void measureIdle(GoClient client) throws IOException, InterruptedException {
    start(client);
    awaitAllHealthy(client);
    Duration half = Duration.ofSeconds(options.idleSeconds()).dividedBy(2);
    for (String name : List.of("first", "second")) {
      double cpuBefore = cpuSeconds();
      Thread.sleep(half);
      double millicores = (cpuSeconds() - cpuBefore) * 1e6 / half.toMillis();
      figures.add("idle: CPU in the " + name + " half", "millicores", millicores);
    }
    figures.add("idle: CPU since the start", "s", cpuSeconds());
    report("idle: ", memory());
    cluster.stop();
  }

  private void measureSteady(GoClient client) throws IOException, InterruptedException {
    measure(client, "cold", () -> Thread.sleep(COLD));
    Thread.sleep(Duration.ofSeconds(Math.max(1, options.warmupSeconds())).minus(COLD));
    awaitAllHealthy(client);
    if (options.warmSeconds() > 0) {
      measure(client, "warm", () -> Thread.sleep(Duration.ofSeconds(options.warmSeconds())));
    }
    if (options.pauseSeconds() > 0) {
      String leaderUrl = client.leaderUrl();
      List<Node> leaderLast =
          cluster.nodes().stream().sorted(Comparator.comparing(m -> m.clientUrl().equals(leaderUrl))).toList();
      measure(client, "rolling restart", () -> restartInTurn(client, leaderLast));
    }
  }

  private void restartInTurn(GoClient client, List<Node> members) throws IOException, InterruptedException {
    for (Node member : members) {
      stoppedCpuSeconds += member.cpuSeconds();
      MeasuredCluster.stop(member);
      member.start();
      client.awaitAnyHealthy(List.of(member));
      Thread.sleep(Duration.ofSeconds(options.pauseSeconds()));
    }
  }

  private void connectCrowd(GoClient client) throws IOException {
    GoClient.Crowd crowd = client.connectAtOnce(options.crowdClients());
    figures.add("until all clients are served", "ms", crowd.allServedMillis());
    figures.add("lost", "streams", crowd.lostStreams());
    printError(crowd.firstError());
  }

  private void measure(GoClient client, String name, Work work) throws IOException, InterruptedException {
    double cpuBefore = cpuSeconds();
    long begun = System.nanoTime();
    client.beginPhase(name);
    work.run();
    client.beginPhase("after " + name);
    double seconds = (System.nanoTime() - begun) / 1e9;
    phases.add(new Phase(name, seconds, (cpuSeconds() - cpuBefore) / seconds, memory()));
  }

  private double cpuSeconds() throws IOException {
    return stoppedCpuSeconds + cluster.cpuSeconds();
  }

  private Memory memory() {
    return new Memory(cluster.largest(Node::residentBytes), cluster.largest(Node::anonymousBytes));
  }

  private void report(Phase phase, GoClient.Puts puts) {
    String name = phase.name() + ": ";
    figures.add(name + "duration", "s", phase.seconds());
    figures.add(name + "p50", "ms", puts.p50Millis());
    figures.add(name + "p99", "ms", puts.p99Millis());
    figures.add(name + "maximum", "ms", puts.maxMillis());
    figures.add(name + "failed", "puts", puts.failed());
    printError(puts.firstError());
    figures.add(name + "server CPU", "ms per put", phase.cores() * 1000 / setup.rate());
    report(name, phase.memory());
  }

  private void report(String prefix, Memory memory) {
    figures.add(prefix + "resident", "MB", memory.residentBytes() / 1e6);
    figures.add(prefix + "private", "MB", memory.privateBytes() / 1e6);
  }

  private static void printError(String error) {
    if (!error.isEmpty()) {
      System.out.println("      first error: " + error);
    }
  }
}
