package dev.kvorum.bench.kubernetes;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// What the nodes, the controllers and the API servers of a Kubernetes cluster do, and how often. bench/README.md says
/// where the numbers come from. Owner: the thread of the [KubeLoad].
final class KubeTraffic {
  private static final double LEASE_SECONDS = 10;
  private static final double NODE_STATUS_SECONDS = 300;
  private static final double REPLACED_POD_SECONDS = 100;
  private static final double STATISTICS_SECONDS = 75;
  private static final double STATUS_SECONDS = 37.5;
  private static final double CACHED_LIST_SECONDS = 1;
  private static final double CACHE_CHECK_SECONDS = 375;
  private static final long STEP_NANOS = 100_000_000;

  /// Of a pod without a status, to the same pod with one.
  private static final double UNSTARTED_SIZE = 0.83;

  private enum Step {
    GET,
    CREATE,
    BIND,
    UPDATE,
    DELETE,
    EVENT,
    UPDATE_OWNER
  }

  /// One pod ends, and another starts.
  private static final List<Step> REPLACEMENT =
      List.of(
          Step.GET, Step.UPDATE, Step.EVENT, Step.EVENT, // the deletion is requested
          Step.GET, Step.UPDATE, Step.GET, Step.UPDATE, Step.DELETE, Step.UPDATE_OWNER, // the kubelet confirms it
          Step.CREATE, Step.EVENT, Step.UPDATE_OWNER, Step.BIND, Step.EVENT,
          Step.GET, Step.UPDATE, Step.EVENT, Step.EVENT, Step.EVENT, // the containers start
          Step.GET, Step.UPDATE, Step.GET, Step.UPDATE, Step.UPDATE_OWNER); // running, then ready

  private final SplittableRandom random = new SplittableRandom(5);
  private final int nodes;
  private final KubeStore store;
  private final List<KubeApiServer> servers;
  private final Schedule schedule;
  private final KubeResults results;
  private long compactions;

  KubeTraffic(int nodes, KubeStore store, List<KubeApiServer> servers, Schedule schedule, KubeResults results) {
    this.nodes = nodes;
    this.store = store;
    this.servers = servers;
    this.schedule = schedule;
    this.results = results;
  }

  /// Schedules everything except compactions and lists.
  void begin(long nowNanos) {
    every(LEASE_SECONDS / nodes, nowNanos, due -> updateAny(KubeResource.NODE_LEASES, due, () -> {}));
    every(NODE_STATUS_SECONDS / nodes, nowNanos, due -> updateAny(KubeResource.NODES, due, () -> {}));
    every(REPLACED_POD_SECONDS / nodes, nowNanos, due -> withAny(KubeResource.PODS, pod -> replace(pod, 0, due)));
    for (KubeApiServer server : servers) {
      server.watches().forEach(watch -> every(STATISTICS_SECONDS, nowNanos, _ -> server.readFromCache(watch)));
      every(CACHED_LIST_SECONDS, nowNanos, _ -> server.readFromCache(server.watch(KubeResource.PODS)));
      every(STATISTICS_SECONDS, nowNanos, _ -> server.countEvents());
      every(STATUS_SECONDS, nowNanos, _ -> server.askStatus());
    }
  }

  /// In each cycle, compacts the history before that cycle. The key that records compactions must not exist.
  void compactInCycles(long firstNanos, long cycleNanos) {
    KubeApiServer server = servers.getFirst();
    long[] revision = {0};
    schedule.repeat(firstNanos, () -> cycleNanos, _ -> revision[0] = server.revision());
    schedule.repeat(firstNanos + cycleNanos / 5, () -> cycleNanos, _ -> server.compact(compactions++, revision[0]));
  }

  /// In each cycle, every API server lists the share of all objects that its checks of the caches read in that time.
  void listInCycles(long firstNanos, long cycleNanos) {
    double share = cycleNanos / 1e9 / CACHE_CHECK_SECONDS;
    for (int i = 0; i < servers.size(); i++) {
      KubeApiServer server = servers.get(i);
      schedule.repeat(firstNanos + cycleNanos * (2 + i) / 5, () -> cycleNanos, _ -> list(server, 0, share));
    }
  }

  /// Lists the resource with this ordinal, and then the later ones. Events have no cache.
  private void list(KubeApiServer server, int ordinal, double share) {
    KubeResource resource = KubeResource.values()[ordinal];
    if (resource != KubeResource.EVENTS) {
      int count = (int) Math.ceil(share * nodes * resource.perNode());
      int slot = random.nextInt(store.of(resource).count() - count + 1);
      server.list(resource, slot, count, server.revision(), () -> list(server, ordinal + 1, share));
    }
  }

  /// Independent clients: the pauses are random, with this mean.
  private void every(double seconds, long nowNanos, LongConsumer task) {
    LongSupplier pauseNanos = () -> (long) (random.nextExponential() * seconds * 1e9);
    schedule.repeat(nowNanos + pauseNanos.getAsLong(), pauseNanos, task);
  }

  /// A step waits for the answer to the step before it, and this wait counts as its latency.
  private void replace(int pod, int step, long due) {
    KubeObjects pods = store.of(KubeResource.PODS);
    Runnable next =
        step + 1 == REPLACEMENT.size()
            ? () -> pods.release(pod)
            : () -> schedule.at(due + STEP_NANOS, later -> replace(pod, step + 1, later));
    int bytes = pods.bytes(pod);
    switch (REPLACEMENT.get(step)) {
      case GET -> anyServer().get(pods, pod, due, next);
      case CREATE -> createPod(pod, (int) (bytes * UNSTARTED_SIZE), due, next);
      case BIND -> update(pods, pod, (int) (bytes * UNSTARTED_SIZE), due, next);
      case UPDATE -> update(pods, pod, bytes, due, next);
      case DELETE -> anyServer().write(pods, pod, KubeRequests.delete(pods.key(pod), pods.revision(pod)), due, next);
      case EVENT -> createEvent(due, next);
      case UPDATE_OWNER -> updateAny(KubeResource.REPLICA_SETS, due, next);
    }
  }

  private void createPod(int pod, int bytes, long due, Runnable next) {
    KubeObjects pods = store.of(KubeResource.PODS);
    pods.rename(pod);
    anyServer().write(pods, pod, KubeRequests.create(pods.key(pod), pods.newValue(pod, bytes, due), 0), due, next);
  }

  private void createEvent(long due, Runnable next) {
    KubeObjects events = store.of(KubeResource.EVENTS);
    int slot = events.append();
    KubeApiServer server = anyServer();
    ByteString value = events.newValue(slot, events.bytes(slot), due);
    TxnRequest create = KubeRequests.create(events.key(slot), value, server.eventLease());
    server.write(events, slot, create, due, releasing(events, slot, next));
  }

  private void updateAny(KubeResource resource, long due, Runnable next) {
    KubeObjects objects = store.of(resource);
    withAny(resource, slot -> update(objects, slot, objects.bytes(slot), due, releasing(objects, slot, next)));
  }

  private void update(KubeObjects objects, int slot, int bytes, long due, Runnable next) {
    ByteString value = objects.newValue(slot, bytes, due);
    anyServer().write(objects, slot, KubeRequests.update(objects.key(slot), objects.revision(slot), value), due, next);
  }

  private void withAny(KubeResource resource, IntConsumer action) {
    int slot = store.of(resource).takeAny();
    if (slot == KubeObjects.NONE) {
      results.fail("all objects in " + resource.prefix() + " wait for an answer");
    } else {
      action.accept(slot);
    }
  }

  private static Runnable releasing(KubeObjects objects, int slot, Runnable next) {
    return () -> {
      objects.release(slot);
      next.run();
    };
  }

  private KubeApiServer anyServer() {
    return servers.get(random.nextInt(servers.size()));
  }
}
