package dev.kvorum.interop.trial;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Condition.Relation;
import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.sim.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The requests of two API servers of a Kubernetes cluster with 100 nodes: conditional writes of node leases and pods,
/// events on shared leases, watches with previous values, and paged lists. The sizes are those of `bench/run
/// kubernetes`, whose generator does not survive a fault.
///
/// Each object has one writer, which knows its last acknowledged revision for the whole run.
final class KubernetesClients implements AutoCloseable {
  static final String USER = "kubernetes";
  static final String PREFIX = "/registry/";

  private static final int CREATORS = 32;
  private static final int WRITERS_PER_SERVER = 2;
  private static final int NODES_PER_WRITER = 25;
  private static final int PODS_PER_NODE = 10;
  private static final int NODE_LEASE_BYTES = 466;
  private static final int EVENT_BYTES = 611;
  private static final List<Integer> POD_BYTES = List.of(6_020, 9_390, 16_050);
  private static final Duration EVENT_TTL = Duration.ofSeconds(60);
  private static final Duration LEASE_REUSE = Duration.ofSeconds(10);
  private static final Duration WRITE_PAUSE = Duration.ofMillis(100);

  private final List<Etcd> servers;
  private final List<Writer> writers = new ArrayList<>();
  private final List<WatchCache> caches = new ArrayList<>();

  /// Creates the objects. One API server uses the voters. The other uses the read replica, and the steady member.
  KubernetesClients(EnduranceCluster members, ClientThreads threads, SplittableRandom random) {
    servers =
        List.of(
            members.connect(USER, members.voters()),
            members.connect(USER, List.of(members.replica(), members.steady())));
    for (Etcd server : servers) {
      for (int i = 0; i < WRITERS_PER_SERVER; i++) {
        writers.add(new Writer(server, "team-" + writers.size(), random.split()));
      }
    }
    try (ExecutorService creators = Executors.newFixedThreadPool(CREATORS)) {
      objects().forEach(object -> creators.execute(object::update));
    }
    for (Etcd server : servers) {
      WatchCache cache = new WatchCache(server, PREFIX);
      caches.add(cache);
      threads.repeat("watch responses", Duration.ZERO, cache::receive);
    }
    writers.forEach(writer -> threads.repeat("Kubernetes' writes", WRITE_PAUSE, writer::step));
  }

  /// Compares each watch cache with a list, once it has reached `revision`.
  void requireCachesComplete(long revision) {
    caches.forEach(cache -> cache.requireEqualToList(revision));
  }

  /// Reads each object. The writers must have ended.
  void requireNothingLost() {
    objects().forEach(StoredObject::read);
  }

  private Stream<StoredObject> objects() {
    return writers.stream().flatMap(writer -> Stream.concat(writer.nodeLeases.stream(), writer.pods.stream()));
  }

  private static final class Writer {
    private final Etcd etcd;
    private final String namespace;
    private final SplittableRandom random;
    private final List<StoredObject> nodeLeases = new ArrayList<>();
    private final List<StoredObject> pods = new ArrayList<>();
    private long names;
    private long eventLease;
    private long eventLeaseUntilNanos = System.nanoTime();

    Writer(Etcd etcd, String namespace, SplittableRandom random) {
      this.etcd = etcd;
      this.namespace = namespace;
      this.random = random;
      for (int i = 0; i < NODES_PER_WRITER; i++) {
        nodeLeases.add(new StoredObject(etcd, newKey("leases"), NODE_LEASE_BYTES));
        for (int pod = 0; pod < PODS_PER_NODE; pod++) {
          pods.add(newPod());
        }
      }
    }

    void step() {
      int slot = random.nextInt(pods.size());
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> nodeLeases.get(random.nextInt(nodeLeases.size())).update();
        case 3, 4, 5 -> {
          pods.get(slot).read();
          pods.get(slot).update();
        }
        case 6 -> {
          pods.get(slot).delete();
          pods.set(slot, newPod());
          pods.get(slot).update();
        }
        default -> createEvent();
      }
    }

    private StoredObject newPod() {
      return new StoredObject(etcd, newKey("pods"), POD_BYTES.get(random.nextInt(POD_BYTES.size())));
    }

    private String newKey(String resource) {
      return PREFIX + resource + "/" + namespace + "/app-" + names++;
    }

    private void createEvent() {
      if (System.nanoTime() - eventLeaseUntilNanos >= 0) {
        eventLease = etcd.leases().grant(EVENT_TTL).id();
        eventLeaseUntilNanos = System.nanoTime() + LEASE_REUSE.toNanos();
      }
      String key = newKey("events");
      Put put = Put.of(key, "e".repeat(EVENT_BYTES)).lease(eventLease);
      var _ = etcd.keys().run(Txn.when(Condition.absent(key)).then(put));
    }
  }

  /// A write is repeated until its outcome is known, so the object must always be as its writer has left it.
  private static final class StoredObject {
    private final Etcd etcd;
    private final String key;
    private final int bytes;
    private long revision;
    private @Nullable Bytes value;

    StoredObject(Etcd etcd, String key, int bytes) {
      this.etcd = etcd;
      this.key = key;
      this.bytes = bytes;
    }

    /// The first update creates the object.
    void update() {
      byte[] next = new byte[bytes];
      new Random(key.hashCode() + revision).nextBytes(next);
      write(Put.of(Bytes.of(key), Bytes.of(next)), Bytes.of(next));
    }

    void delete() {
      write(Delete.of(key), null);
    }

    private void write(Operation<?> write, @Nullable Bytes next) {
      Txn txn = Txn.when(Condition.modRevision(key, Relation.EQUAL, revision)).then(write).otherwise(Get.of(key));
      TxnResult result = Retries.untilAnswered("a write of " + key, () -> etcd.keys().run(txn));
      if (result.succeeded()) {
        revision = result.revision();
      } else {
        // only an earlier attempt can have changed the object
        Optional<KeyValue> stored = result.got(0).first();
        require(stored.map(KeyValue::value).equals(Optional.ofNullable(next)), stored);
        revision = stored.map(KeyValue::modRevision).orElse(0L);
      }
      value = next;
    }

    void read() {
      Optional<KeyValue> stored = etcd.keys().get(key);
      Optional<Bytes> current = stored.filter(kv -> kv.modRevision() == revision).map(KeyValue::value);
      require(current.equals(Optional.ofNullable(value)) && stored.isPresent(), stored);
    }

    private void require(boolean isExpected, Optional<KeyValue> stored) {
      if (!isExpected) {
        throw new Finding.Found(
            "nothing acknowledged is lost",
            "%s was written at revision %d, but is %s"
                .formatted(key, revision, stored.map(kv -> "another value of " + kv.modRevision()).orElse("gone")));
      }
    }
  }

  @Override
  public void close() {
    servers.forEach(Etcd::close);
  }
}
