package dev.kvorum.sim.client;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.write.Contention;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.SplittableRandom;

/// A client with one request at a time, beside noisy clients on a cluster without faults. It is the judge of
/// starvation: each request must be answered, and only a bounded amount of other work may be done meanwhile.
///
/// The bounds depend on the limits and on the number of connections, but not on how many requests the noisy clients
/// have in flight. They need members whose work is slow ([Node#slowWork]), so that disks and network take little of the
/// time, and the windows stay near their minimum.
public final class QuietClient {
  public static final String JUDGE = "no starvation";
  private static final int NUMBER = 1;
  private static final Bytes KEY = Bytes.utf8("k00");
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  /// For the delays of disks, network and scheduler in one request.
  private static final long SLACK_NANOS = 20_000_000;

  /// A member closes its window only when it has seen the quiet client wait, and its log must drain then.
  private static final int PUTS_UNTIL_NOTICED = 6;

  private static final long FLOOD_COST_MIN = Contention.FLOOD_FACTOR * Node.costOf(128);

  /// A watch begins this many revisions before the last put.
  private static final int WATCH_REVISIONS = 3;

  private final Cluster cluster;
  private final Memory memory;
  private final Requests values;
  private final KvClient connection;
  private final Node node;
  private final List<NoisyClient> noisy;
  private final long nanosPerCost;
  private final long taskNanos;

  /// @param nanosPerCost like `taskNanos`, as in [Node#slowWork]
  public QuietClient(
      Cluster cluster, SplittableRandom random, Memory memory, Requests values, List<NoisyClient> noisy,
      long nanosPerCost, long taskNanos) {
    this.cluster = cluster;
    this.memory = memory;
    this.values = values;
    this.noisy = noisy;
    this.nanosPerCost = nanosPerCost;
    this.taskNanos = taskNanos;
    NoisyClient first = noisy.getFirst();
    this.node = random.nextBoolean() ? first.node() : cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    String address = random.nextInt(3) == 0 ? first.address() : "quiet"; // also one connection of a noisy client
    this.connection = new KvClient(cluster, random.split(), memory, values, NUMBER, address);
    cluster.count(node == first.node() ? "noise: on the quiet client's member" : "noise: on another member");
  }

  /// A put, a long read and a watch from an old revision, on the running strand.
  public void askEach() {
    long revision = put();
    read();
    if (revision > 0) {
      watch(revision);
    }
  }

  /// @return its revision, or 0
  private long put() {
    long revision = 0;
    long cost = Long.MAX_VALUE;
    for (int i = 0; i < PUTS_UNTIL_NOTICED && cost > costMax(); i++) {
      long before = node.appliedCost();
      revision = ask(Request.Put.of(KEY, values.value(NUMBER, 0)));
      cost = node.appliedCost() - before;
    }
    requireAtMost(cost, costMax(), "the cost of the entries applied during a put");
    return revision;
  }

  /// A busy member has its window in Raft, with the reserve and one entry that exceeds it. One window is being applied
  /// when the put arrives, and the next may follow before the put is answered. Each noisy connection may have one turn.
  /// A connection that is not far heavier than the quiet one does not count as a flood.
  private long costMax() {
    long windowCost = cluster.scenario().noise().windowCost();
    long cost = SLACK_NANOS / nanosPerCost;
    for (NoisyClient client : noisy) {
      long entryCost = Node.costOf(client.noise().bytesMax());
      cost += 4 * (windowCost + entryCost) + client.connections() * Math.max(entryCost, FLOOD_COST_MIN);
    }
    return cost;
  }

  /// A serializable read waits only for a worker.
  private void read() {
    long begun = cluster.scheduler().now();
    ask(Noise.sorted(true));
    requireAtMost(tasksSince(begun), 3 * noisyConnections() + 6, "the duration of a long read, in tasks of a worker,");
  }

  /// Every second pass over the history is the turn of one connection. A pass may also wait for a worker.
  private void watch(long revision) {
    long begun = cluster.scheduler().now();
    Watching watching = memory.watching(KEY, Math.max(2, revision - WATCH_REVISIONS));
    ShortWatch.watch(cluster, node, connection.caller(), watching, revision, TIMEOUT_NANOS);
    long turns = WATCH_REVISIONS + 2; // a large revision takes a pass of its own
    requireAtMost(tasksSince(begun), turns * 3 * (noisyConnections() + 1), "the catch-up of a watch, in passes,");
  }

  private long tasksSince(long nanos) {
    return (cluster.scheduler().now() - nanos - SLACK_NANOS) / taskNanos;
  }

  private int noisyConnections() {
    return noisy.stream().filter(client -> client.node() == node).mapToInt(NoisyClient::connections).sum();
  }

  private long ask(Request request) {
    KvClient.Result result = connection.askOnce(node, request, TIMEOUT_NANOS);
    Answer answer = result.operation() == null ? null : result.operation().answer();
    if (answer == null) {
      found(Operation.shown(request) + " ends with " + result.heard());
    }
    return answer == null ? 0 : answer.revision();
  }

  private void requireAtMost(long actual, long bound, String what) {
    if (actual > bound) {
      found(what + " is " + actual + ", above " + bound);
    }
  }

  private void found(String what) {
    List<String> others =
        noisy.stream()
            .map(one -> "%s from %s on %d connections to %s"
                .formatted(one.noise(), one.address(), one.connections(), one.node().name()))
            .toList();
    cluster.found(JUDGE, "%s at %s: %s; beside %s".formatted(connection.caller().client(), node.name(), what, others));
  }
}
