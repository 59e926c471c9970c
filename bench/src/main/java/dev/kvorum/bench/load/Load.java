package dev.kvorum.bench.load;

import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// Starts closed-loop clients, and writes the keys that they read.
public final class Load {
  private static final int PUTS_IN_FLIGHT_OF_WATCH = 64;
  private static final long LEASE_TTL_SECONDS = 3_600;
  private static final long POPULATE_SECONDS_MAX = 300;

  private final int valueBytes;
  private final int keys;
  private final SplittableRandom random = new SplittableRandom(1);

  /// Writes values of `valueBytes`, under `keys` keys.
  public Load(int valueBytes, int keys) {
    this.valueBytes = valueBytes;
    this.keys = keys;
  }

  public int valueBytes() {
    return valueBytes;
  }

  /// Writes every key once.
  public void populate(Endpoint endpoint) throws IOException {
    Template put = Template.put(valueBytes);
    Batch.run(endpoint, 10, 10, keys, POPULATE_SECONDS_MAX, put::setKey);
  }

  /// Puts at random keys for a while, as hard as 1,000 clients can.
  public void burst(Endpoint endpoint, long nanos) throws IOException {
    burst(endpoint, Template.put(valueBytes), nanos);
  }

  public Tally burst(Endpoint endpoint, Template put, long nanos) throws IOException {
    Tally tally = new Tally();
    try (LoadLoop loop = new LoadLoop(endpoint)) {
      startCalls(loop, 100, 10, put, tally);
      loop.run(nanos, () -> tally.refused() > 0);
    }
    if (tally.refused() > 0) {
      throw new IOException("a put of a burst failed: " + tally.firstError());
    }
    return tally;
  }

  /// Each call is about a random key.
  public void startCalls(LoadLoop loop, int conns, int inflight, Template request, Tally tally) throws IOException {
    startCalls(loop, conns, inflight, () -> request.setKey(random.nextInt(keys)), tally);
  }

  private static void startCalls(
      LoadLoop loop, int conns, int inflight, Supplier<Template> requests, Tally tally) throws IOException {
    for (int i = 0; i < conns; i++) {
      Http2Connection connection = loop.connect();
      for (int j = 0; j < inflight; j++) {
        new UnaryCall(connection, requests, tally).start();
      }
    }
  }

  /// `conns` times `inflight` watchers of one key, and 64 puts in flight on a connection of their own.
  public void startWatch(LoadLoop loop, int conns, int inflight, Tally tally) throws IOException {
    List<WatchCall> watchers = new ArrayList<>();
    for (int i = 0; i < conns; i++) {
      Http2Connection connection = loop.connect();
      for (int j = 0; j < inflight; j++) {
        watchers.add(new WatchCall(connection, 0, tally));
      }
    }
    WatchCall.awaitCreation(loop, watchers, tally);
    Template put = Template.put(valueBytes).setKey(0);
    startCalls(loop, 1, PUTS_IN_FLIGHT_OF_WATCH, () -> put, tally.refusalsOnly());
  }

  public void startKeepAlive(LoadLoop loop, int conns, int inflight, Tally tally) throws IOException {
    for (int i = 0; i < conns; i++) {
      Http2Connection connection = loop.connect();
      for (int j = 0; j < inflight; j++) {
        long id = random.nextLong(1, Long.MAX_VALUE);
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(LEASE_TTL_SECONDS).build();
        loop.call(connection, Template.LEASE_GRANT, grant.toByteArray());
        new KeepAliveCall(connection, id, tally).start();
      }
    }
  }
}
