package dev.kvorum.interop.recipefaults;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.Settings;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.recipefaults.TestCluster;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/// Three server processes on the loopback, in real time.
final class ProcessCluster implements TestCluster, AutoCloseable {
  private final Cluster cluster;
  /// Several threads, so that the threads of a client process run in parallel.
  private final ForkJoinPool carriers =
      new ForkJoinPool(4, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true);

  ProcessCluster(Path directory) {
    this.cluster = new Cluster(directory, Conditions.NONE, "--heartbeat-interval=50", "--election-timeout=500");
  }

  /// Returns when all members serve.
  void start(Program program) {
    cluster.found(Collections.nCopies(SIZE, program), Node::peerRelay);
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
    List<String> endpoints = new ArrayList<>(List.of(cluster.clientUrls()));
    Collections.shuffle(endpoints, random);
    return new dev.kvorum.client.rpc.Cluster(ClusterSettings.of(endpoints));
  }

  @Override
  public boolean isLeader(int member) {
    Settings settings = Settings.of(cluster.nodes().get(member).clientUrl()).within(Duration.ofMillis(300));
    try (Etcd etcd = Etcd.connect(settings)) {
      return etcd.maintenance().status().isLeader();
    } catch (RequestException e) {
      return false;
    }
  }

  @Override
  public Runnable inject(Fault fault, int member) {
    Node node = cluster.nodes().get(member);
    return switch (fault) {
      case KILL -> {
        node.kill();
        yield node::start;
      }
      case PAUSE -> {
        node.pause();
        yield node::resume;
      }
      case PARTITION -> {
        node.peerRelay().cut();
        yield node.peerRelay()::reconnect;
      }
    };
  }

  @Override
  public void close() {
    cluster.close();
    carriers.shutdownNow();
  }
}
