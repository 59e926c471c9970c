package dev.kvorum.interop;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.interop.bench.ClientProcess;
import dev.kvorum.interop.bench.Workloads;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// The program of `bench/client`: compares the Java client with jetcd. `bench/README.md` describes the method.
final class ClientBenchmark {
  private static final List<String> LIBRARIES = List.of("kvorum", "jetcd");
  private static final List<String> CONCURRENCY = List.of("1 blocking", "32 blocking", "128 async");
  private static final int ROUNDS = 7;
  private static final int ROUND_MILLIS = 1_000;
  private static final int WARM_UP_ROUNDS = 10;
  private static final int WAITERS = 100;
  private static final int CACHE_KEYS = 100_000;
  private static final int QUIET_MILLIS = 100;

  private interface Measurement {
    /// Measures one of the [#LIBRARIES].
    double[] of(int library) throws Exception;
  }

  private record Counters(double watchers, double events, double reads) {}

  private final String endpoint;
  private final List<ClientProcess> clients;

  private ClientBenchmark(String endpoint, List<ClientProcess> clients) {
    this.endpoint = endpoint;
    this.clients = clients;
  }

  /// Takes the path of the server, an empty directory, and one part.
  public static void main(String[] arguments) throws Exception {
    Program program = new Program("server", Path.of(arguments[0]));
    try (Node server = Node.alone(program, Path.of(arguments[1]), "--unsafe-no-fsync").serve();
        ClientProcess ours = new ClientProcess(LIBRARIES.get(0), server.clientUrl());
        ClientProcess jetcd = new ClientProcess(LIBRARIES.get(1), server.clientUrl())) {
      ClientBenchmark benchmark = new ClientBenchmark(server.clientUrl(), List.of(ours, jetcd));
      switch (arguments[2]) {
        case "put", "get" -> benchmark.requests(arguments[2]);
        case "lock" -> benchmark.lock();
        case "cache" -> benchmark.cache();
        default -> throw new IllegalArgumentException("unknown part: " + arguments[2]);
      }
    }
  }

  private void requests(String kind) throws Exception {
    fill(Workloads.KEYS);
    Map<String, Measurement> workloads = new LinkedHashMap<>();
    for (String concurrency : CONCURRENCY) {
      String command = kind + " " + concurrency + " " + ROUND_MILLIS;
      workloads.put(kind + ", " + concurrency, library -> clients.get(library).run(command));
    }
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      for (Measurement workload : workloads.values()) {
        measure(1, workload);
      }
    }
    for (Map.Entry<String, Measurement> workload : workloads.entrySet()) {
      print(workload.getValue(), workload.getKey() + ": per CPU-second", workload.getKey() + ": per second");
    }
  }

  private void lock() throws Exception {
    measure(WARM_UP_ROUNDS, this::handOver);
    print(this::handOver, "lock: watch events of a handover", "lock: reads of a handover", "lock: ms per handover");
  }

  /// Counts the first handover, whose new holder keeps the lock, and times the others.
  private double[] handOver(int library) throws Exception {
    ClientProcess client = clients.get(library);
    client.run("queue " + (WAITERS + 1));
    Counters before = awaitQuiet(WAITERS);
    client.run("handover 1");
    Counters after = awaitQuiet(WAITERS - 1);
    double millis = client.run("handover " + (WAITERS - 1))[0];
    client.run("release 1");
    return new double[] {after.events() - before.events(), after.reads() - before.reads(), millis / (WAITERS - 1)};
  }

  private Counters awaitQuiet(int watchersMin) throws Exception {
    Counters last = counters();
    for (int i = 0; i < 300; i++) {
      Thread.sleep(QUIET_MILLIS);
      Counters next = counters();
      if (next.equals(last) && next.watchers() >= watchersMin) {
        return next;
      }
      last = next;
    }
    throw new IOException("the waiters do not come to rest: " + last);
  }

  private Counters counters() throws IOException {
    try (InputStream in = URI.create(endpoint + "/metrics").toURL().openStream()) {
      String metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new Counters(
          metric(metrics, "etcd_debugging_mvcc_watcher_total"), metric(metrics, "etcd_debugging_mvcc_events_total"),
          metric(metrics, "etcd_mvcc_range_total"));
    }
  }

  private static double metric(String metrics, String name) throws IOException {
    Optional<String> found = metrics.lines().filter(line -> line.startsWith(name + " ")).findFirst();
    return Double.parseDouble(found.orElseThrow(() -> new IOException("no metric " + name)).substring(name.length()));
  }

  private void cache() throws Exception {
    fill(CACHE_KEYS);
    print(this::loadCold, "cache: ms from the launch of a JVM");
    Measurement warm = library -> clients.get(library).run("load " + CACHE_KEYS);
    measure(WARM_UP_ROUNDS, warm);
    print(warm, "cache: ms in a warm JVM");
  }

  private double[] loadCold(int library) throws IOException {
    long startNanos = System.nanoTime();
    try (ClientProcess client = new ClientProcess(LIBRARIES.get(library), endpoint)) {
      client.run("load " + CACHE_KEYS);
      return new double[] {(System.nanoTime() - startNanos) / 1e6};
    }
  }

  private void fill(int count) {
    Bytes value = Bytes.of(new byte[Workloads.VALUE_BYTES]);
    try (Etcd etcd = Etcd.connect(endpoint)) {
      IntStream.range(0, count)
          .<Operation<?>>mapToObj(index -> Put.of(Bytes.of(Workloads.key(index)), value))
          .gather(Gatherers.windowFixed(128))
          .forEach(puts -> etcd.keys().run(new Txn(List.of(), puts, List.of())));
    }
  }

  /// Returns the figures by library and round. The libraries take turns to go first.
  private static double[][][] measure(int rounds, Measurement measurement) throws Exception {
    double[][][] figures = new double[2][rounds][];
    for (int round = 0; round < rounds; round++) {
      int first = round % 2;
      figures[first][round] = measurement.of(first);
      figures[1 - first][round] = measurement.of(1 - first);
    }
    return figures;
  }

  private static void print(Measurement measurement, String... labels) throws Exception {
    double[][][] figures = measure(ROUNDS, measurement);
    for (int i = 0; i < labels.length; i++) {
      int figure = i;
      System.out.printf(
          "| %s | %s | %s | %s |%n", labels[figure], summary(round -> figures[0][round][figure]),
          summary(round -> figures[1][round][figure]),
          summary(round -> figures[0][round][figure] / figures[1][round][figure]));
    }
  }

  private static String summary(IntToDoubleFunction ofRound) {
    double[] sorted = IntStream.range(0, ROUNDS).mapToDouble(ofRound).sorted().toArray();
    String format = sorted[ROUNDS / 2] < 100 ? "%.2f (%.2f to %.2f)" : "%,.0f (%,.0f to %,.0f)";
    return String.format(Locale.ROOT, format, sorted[ROUNDS / 2], sorted[0], sorted[ROUNDS - 1]);
  }
}
