package dev.kvorum.daemon.warmup;

import dev.kvorum.server.ThrowAwayCluster;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends requests to a [ThrowAwayCluster], a few at a time: single requests and small batches, to
/// each member in turn, over connections that come and go.
final class Workload implements Closeable {
  private static final int KEYS = 100;
  private static final int POD_BYTES_MIN = 5_000;
  private static final int POD_BYTES_MAX = 20_000;
  private static final int BATCH = 12;
  private static final int STEPS_PER_BATCH = 8;
  private static final int STEPS_PER_CONNECTION = 200;
  private static final long LEASE_SECONDS = 3600;

  private final ThrowAwayCluster cluster;
  private final List<Request> requests = mix();
  private final Request renewal = Request.renewLease();
  private @Nullable GrpcConnection connection;
  private int renewals;
  private int watch;
  private int steps;
  private int sent;
  /// The revision to which the next connection compacts, so that the database stays small.
  private long revision;

  Workload(ThrowAwayCluster cluster) {
    this.cluster = cluster;
  }

  private static List<Request> mix() {
    List<Request> mix = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      String name = Integer.toHexString(i * 0x9e3779b9);
      int valueBytes = 20 + i * 6;
      mix.addAll(
          List.of(
              Request.create(name, valueBytes), Request.update(name, valueBytes), Request.get(name, false),
              Request.put(name + "/status", 256), Request.get(name + "/status", i % 2 == 0)));
      switch (i % 10) {
        case 0 -> mix.add(Request.list(i + 1));
        case 1 -> mix.add(Request.putWithLease(name + "/event", valueBytes));
        case 2, 3 -> mix.add(Request.put(name, 8));
        case 4 -> mix.addAll(podLife(POD_BYTES_MIN + i * (POD_BYTES_MAX - POD_BYTES_MIN) / KEYS));
        case 5 -> mix.add(Request.count());
        case 6, 7 -> mix.add(Request.deleteIfPresent(name));
        default -> mix.add(Request.delete(name));
      }
    }
    return mix;
  }

  /// The second watch of a connection gets these events.
  private static List<Request> podLife(int bytes) {
    String name = "a-pod";
    return List.of(Request.create(name, POD_BYTES_MIN), Request.update(name, bytes), Request.deleteIfPresent(name));
  }

  /// Sends one request or one batch, and waits for the responses. Returns the number of requests.
  int step() throws IOException {
    GrpcConnection current = connection == null || steps % STEPS_PER_CONNECTION == 0 ? reconnect() : connection;
    boolean isBatch = ++steps % STEPS_PER_BATCH == 0;
    if (isBatch) {
      current.send(renewals, renewal);
      current.send(watch, Request.progress());
    }
    int count = isBatch ? BATCH : 1;
    for (int i = 0; i < count; i++) {
      current.call(requests.get(sent++ % requests.size()));
    }
    current.awaitResponses();
    return count;
  }

  private GrpcConnection reconnect() throws IOException {
    close();
    GrpcConnection next = new GrpcConnection(cluster.connect(steps / STEPS_PER_CONNECTION));
    connection = next;
    next.call(steps == 0 ? Request.grantLease(LEASE_SECONDS) : Request.compact(revision));
    next.awaitResponses();
    revision = cluster.revision();
    next.openStream(Request.watch('1'));
    watch = next.openStream(Request.watch('a'));
    renewals = next.openStream(renewal);
    return next;
  }

  @Override
  public void close() throws IOException {
    if (connection != null) {
      connection.close();
    }
  }
}
