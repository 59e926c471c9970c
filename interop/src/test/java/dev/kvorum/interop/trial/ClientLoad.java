package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Lease;
import dev.kvorum.client.TxnResult;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.rig.Cluster;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Watching;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Users of one `dev.kvorum.client`: some read and write a few keys that they share, some hold leases, one watches
/// everything. None of them knows of members, or does anything about their troubles.
final class ClientLoad implements AutoCloseable {
  private static final int USERS = 4;
  private static final int KEYS = 12;
  private static final int LEASES = 4;
  private static final int FIRST_LEASE = 100;
  private static final long PAUSE_NANOS = 40_000_000;
  private static final Bytes ALL = Bytes.wrap(new byte[] {0});

  private final Cluster cluster;
  private final Etcd etcd;
  private final ClientHistory history = new ClientHistory();
  private final ClientThreads users = new ClientThreads();
  private final ClientThreads watcher = new ClientThreads();
  private final Map<String, Lease> leases = new HashMap<>();
  private final Watching watching = new Watching("client", ALL, ALL, false, false, false, false, 2);
  private final Map<String, Integer> written = new HashMap<>();
  private volatile long seen = 1;

  /// @param ttl of the leases
  ClientLoad(Cluster cluster, SplittableRandom random, Duration ttl) {
    this.cluster = cluster;
    this.etcd = Etcd.connect(cluster.clientUrls());
    for (int i = 0; i < LEASES; i++) {
      Lease lease = etcd.leases().keep(ttl);
      String key = "lease/" + i;
      history.granted(FIRST_LEASE + i, lease.id(), ttl.toSeconds());
      if (history.put(FIRST_LEASE + i, etcd.keys(), key, lease.id()) == null) {
        throw new IllegalStateException("a cluster in good health has not taken " + key);
      }
      leases.put(key, lease);
    }
    Watching.Stream stream = new Watching.Stream("client", 2);
    stream.responses().add(WatchResponse.newBuilder().setHeader(header(1)).setCreated(true).build());
    watching.streams().add(stream);
    Watch watch = etcd.watch(WatchRequest.of(KeyRange.all()).fromRevision(2));
    watcher.repeatStrictly("watch", () -> receive(watch, stream));
    for (int i = 0; i < USERS; i++) {
      int user = i;
      SplittableRandom own = random.split();
      Map<String, Long> revisions = new HashMap<>();
      users.repeatStrictly("requests", () -> use(user, own, revisions));
    }
  }

  /// @param revisions at which the user has last seen each key
  private void use(int user, SplittableRandom random, Map<String, Long> revisions) {
    String key = "k%02d".formatted(random.nextInt(KEYS));
    Keys keys = etcd.keys().within(Duration.ofMillis(500L << random.nextInt(4)));
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> history.put(user, keys, key, 0);
      case 3, 4 -> {
        TxnResult result = history.compareAndPut(user, keys, key, revisions.getOrDefault(key, 0L));
        if (result != null) {
          revisions.put(key, result.succeeded() ? result.revision() : revision(result.got(0)));
        }
      }
      case 5 -> history.delete(user, keys, key);
      default -> {
        GetResult result = history.get(user, keys, key);
        if (result != null) {
          revisions.put(key, revision(result));
        }
      }
    }
    Await.pause(random.nextLong(2 * PAUSE_NANOS));
  }

  private static long revision(GetResult result) {
    return result.first().map(KeyValue::modRevision).orElse(0L);
  }

  private void receive(Watch watch, Watching.Stream stream) throws InterruptedException {
    Changes changes = watch.next(Duration.ofMillis(100));
    if (changes != null) {
      stream.responses().add(response(changes));
      seen = changes.revision();
    }
  }

  private static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  /// As a server would have told it: that is how the judges read it.
  private WatchResponse response(Changes changes) {
    WatchResponse.Builder response = WatchResponse.newBuilder().setHeader(header(changes.revision()));
    for (Event event : changes.events()) {
      boolean isPut = event.kind() == Event.Kind.PUT;
      if (isPut) {
        written.merge(event.keyValue().text(), 1, Integer::sum);
      }
      response.addEvents(
          dev.kvorum.api.mvccpb.Event.newBuilder()
              .setType(
                  isPut ? dev.kvorum.api.mvccpb.Event.EventType.PUT : dev.kvorum.api.mvccpb.Event.EventType.DELETE)
              .setKv(keyValue(event.keyValue())));
    }
    return response.build();
  }

  private static dev.kvorum.api.mvccpb.KeyValue keyValue(KeyValue told) {
    return dev.kvorum.api.mvccpb.KeyValue.newBuilder()
        .setKey(ByteString.copyFrom(told.key().toByteArray()))
        .setValue(ByteString.copyFrom(told.value().toByteArray()))
        .setCreateRevision(told.createRevision())
        .setModRevision(told.modRevision())
        .setVersion(told.version())
        .setLease(told.lease())
        .build();
  }

  /// Lets users go on for about that long, and fails at once when one of them has.
  void goOn(long nanos) {
    ClientThreads.goOn(nanos, this::requireNothingFound);
  }

  private void requireNothingFound() {
    users.requireNothingFound();
    watcher.requireNothingFound();
  }

  /// Lets them go on until the watcher has heard of so many more revisions.
  void awaitRevisions(int count) {
    long goal = seen + count;
    Await.until(
        "the client has written, and told, " + count + " times more",
        () -> {
          requireNothingFound();
          return seen >= goal;
        });
  }

  /// Ends the users, all members being up, and judges what they were told.
  ///
  /// @throws Finding.Found when a promise was broken
  Verdict judge() {
    users.finish();
    long[] last = {0};
    Await.until(
        "nothing changes any more, and the watcher knows all",
        () -> {
          GetResult read = history.get(USERS, etcd.keys(), "k00");
          last[0] = read == null ? 0 : read.revision();
          return seen == last[0];
        });
    watcher.finish();
    // The history ends with that read. An unanswered write can still be applied while the watcher stops.
    watching.streams().getFirst().responses().removeIf(response -> response.getHeader().getRevision() > last[0]);
    leases.forEach(
        (key, lease) -> {
          Await.until("the doubt about " + key + " ends", () -> lease.hold() != Lease.Hold.DOUBTFUL);
          if (lease.hold() != Lease.Hold.SURE || etcd.keys().get(key).isEmpty()) {
            throw new Finding.Found("leases live", key + " is " + lease.hold());
          }
        });
    history.judge(written);
    return Verdict.of(history.operations(), List.of(watching), Verdict.equalHashes(cluster, last[0]), last[0]);
  }

  @Override
  public void close() {
    users.close();
    watcher.close();
    etcd.close();
  }
}
