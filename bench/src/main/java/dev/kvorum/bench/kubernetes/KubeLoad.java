package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.TimedWrites;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Plays [KubeTraffic] in an open loop, with one API server for each member. It runs on its own thread until closed.
final class KubeLoad implements TimedWrites, AutoCloseable {
  /// For the last answers and events.
  private static final long FINISH_NANOS = 15_000_000_000L;

  private static final long TURN_NANOS_MAX = 50_000_000;

  private final KubeResults results;
  private final Schedule schedule = new Schedule();
  private final List<KubeApiServer> servers = new ArrayList<>();
  private final Thread thread = new Thread(this::run, "kubernetes");
  private final LoadLoop loop;
  private final KubeTraffic traffic;
  private volatile boolean isStopping;
  private volatile String failure = "";

  /// Connects the API servers.
  ///
  /// @param revision the current one
  /// @param results complete after [#close]
  KubeLoad(List<Endpoint> members, long revision, int nodes, KubeStore store, KubeResults results) throws IOException {
    this.results = results;
    loop = new LoadLoop(members.getFirst());
    try {
      for (Endpoint member : members) {
        servers.add(new KubeApiServer(loop, member, revision, results));
      }
    } catch (IOException e) {
      loop.close();
      throw e;
    }
    traffic = new KubeTraffic(nodes, store, servers, schedule, results);
  }

  /// To add compactions and lists, before [#start].
  KubeTraffic traffic() {
    return traffic;
  }

  void start() {
    traffic.begin(System.nanoTime());
    thread.start();
  }

  @Override
  public Tally count() {
    return results.beginPeriod().writes();
  }

  @Override
  public String failure() {
    return failure;
  }

  private void run() {
    try {
      while (!isStopping) {
        turn();
      }
      schedule.endRepetitions();
      long deadline = System.nanoTime() + FINISH_NANOS;
      while (!unfinished().isEmpty() && System.nanoTime() < deadline) {
        turn();
      }
      unfinished().forEach(results::fail);
    } catch (IOException | RuntimeException e) {
      failure = e.toString();
      results.fail("the load ended: " + e);
    }
  }

  /// A request leaves up to a millisecond late, because a more exact timer would take processor time from the members.
  private void turn() throws IOException {
    schedule.runDue(System.nanoTime());
    loop.turn(Math.clamp(schedule.nanosUntilNext(System.nanoTime()), LoadLoop.SELECT_NANOS_MIN, TURN_NANOS_MAX));
  }

  private List<String> unfinished() {
    if (!schedule.isEmpty() || servers.stream().anyMatch(server -> server.openCalls() > 0)) {
      return List.of("requests were not answered");
    }
    return servers.stream()
        .flatMap(server -> server.watches().stream())
        .filter(watch -> !watch.isComplete())
        .map(watch -> "the events of " + watch.prefix() + " differ from the acknowledged writes")
        .toList();
  }

  /// Completes the replacements of pods that have begun, and waits for all answers and events.
  @Override
  public void close() throws IOException {
    isStopping = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    loop.close();
  }
}
