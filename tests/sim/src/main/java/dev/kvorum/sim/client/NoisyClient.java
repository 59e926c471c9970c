package dev.kvorum.sim.client;

import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A client that keeps many requests of one [Noise] in flight to one member, over one connection or several. The
/// judges see its requests and responses like those of any other client.
public final class NoisyClient {
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  /// This share of the requests is given up early, mostly while it waits in a queue.
  private static final int IMPATIENT_ONE_IN = 8;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Memory memory;
  private final Requests values;
  private final Noise noise;
  private final Node node;
  private final int number;
  private final List<KvClient> connections = new ArrayList<>();

  /// The answered requests of each connection.
  private final int[] served;

  private int sent;
  private int strands;

  /// @param number the first of 10 that no other client has
  public NoisyClient(
      Cluster cluster, SplittableRandom random, Memory memory, Requests values, Noise noise, Node node, int number) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.memory = memory;
    this.values = values;
    this.noise = noise;
    this.node = node;
    this.number = number;
    this.served = new int[random.nextBoolean() ? 1 : 2 + random.nextInt(5)];
    for (int i = 0; i < served.length; i++) {
      connections.add(new KvClient(cluster, random.split(), memory, values, number + i, address()));
    }
  }

  /// See [Caller#weigh].
  void weigh(int factor) {
    connections.forEach(connection -> connection.caller().weigh(factor));
  }

  public String address() {
    return "noisy" + number;
  }

  public Node node() {
    return node;
  }

  public Noise noise() {
    return noise;
  }

  public int connections() {
    return served.length;
  }

  public int sent() {
    return sent;
  }

  public int served() {
    return IntStream.of(served).sum();
  }

  /// The answered requests of the connection that has the fewest.
  public int leastServed() {
    return IntStream.of(served).min().orElseThrow();
  }

  public boolean isDone() {
    return strands == 0;
  }

  /// Keeps `inFlight` requests going while `goesOn` holds. Watches are fewer, and at least one on each connection.
  public void begin(int inFlight, BooleanSupplier goesOn) {
    cluster.countOnce("noise: " + noise);
    strands = noise == Noise.OLD_WATCHES ? Math.max(served.length, inFlight / 16) : inFlight;
    for (int i = 0; i < strands; i++) {
      int connection = i % served.length;
      scheduler.spawn(
          null,
          address(),
          () -> {
            while (goesOn.getAsBoolean()) {
              sent++;
              served[connection] += isServed(connections.get(connection)) ? 1 : 0;
              cluster.admissionJudge().sample(node);
            }
            strands--;
          });
    }
  }

  private boolean isServed(KvClient connection) {
    if (noise == Noise.OLD_WATCHES) {
      // It is closed long before it has caught up, so that some watcher is always at the start of the history.
      Watching watching = memory.watching(Noise.key(0), 2);
      return ShortWatch.watch(cluster, node, connection.caller(), watching, 2, 5_000_000 + random.nextLong(60_000_000));
    }
    long timeoutNanos = random.nextInt(IMPATIENT_ONE_IN) == 0 ? 2_000_000 + random.nextLong(60_000_000) : TIMEOUT_NANOS;
    Heard heard = connection.askOnce(node, noise.request(random, values, number), timeoutNanos).heard();
    if (heard instanceof Heard.Refused || heard instanceof Heard.NotAsked) {
      scheduler.sleep(50_000_000 + random.nextLong(500_000_000));
    }
    return heard instanceof Heard.Answered;
  }

  /// Writes the keys that the ranges read, on the running strand.
  public void fill() {
    connections.getFirst().askOnce(node, Noise.fill(values, number), TIMEOUT_NANOS);
  }
}
