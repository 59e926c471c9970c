package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// A first-in, first-out queue that keeps each item until a consumer acknowledges it. If a consumer dies, its item
/// returns to the front after the TTL. Each item is acknowledged at most once. It does not guarantee that an item is
/// *delivered* only once, so make the work idempotent, or pass its writes to [Delivery#ack].
///
/// ```java
/// WorkQueue jobs = new WorkQueue(etcd, "queues/jobs");
/// jobs.add("resize 7.png");
/// try (Delivery job = jobs.take()) {
///   process(job.text());
///   job.ack();
/// }
/// ```
///
/// It exchanges items with `Queue` of Go's `experimental/recipes`. Go's consumers delete an item when they take it, and
/// ignore claims. For the queue `queues/jobs`, consumers also need the rights for `queues/__claims.jobs/`. Keys under
/// the queue's name that are not items stay untouched, and the first one is logged.
public final class WorkQueue {
  private static final int ID_STEP_MAX = 1_000;

  private final Etcd etcd;
  private final QueueKeys keys;
  private final Duration ttl;
  private final RecipeLog log;
  private final AtomicLong highestId = new AtomicLong();
  private final AtomicBoolean hasLoggedForeignKey = new AtomicBoolean();

  /// With a TTL of ten seconds.
  public WorkQueue(Etcd etcd, String name) {
    this(etcd, name, OwnedLease.DEFAULT_TTL);
  }

  /// @param ttl how long an item stays with a dead consumer, in whole seconds; a live consumer may take any time
  public WorkQueue(Etcd etcd, String name, Duration ttl) {
    this.etcd = Objects.requireNonNull(etcd, "etcd");
    this.keys = new QueueKeys(name);
    this.ttl = OwnedLease.requireTtl(ttl);
    this.log = new RecipeLog("queue", name);
  }

  public void add(String value) {
    add(Bytes.of(value));
  }

  /// Adds an item behind all items that were added before this call, even if the producers' clocks differ.
  ///
  /// @throws dev.kvorum.client.UnknownOutcomeException if the response was lost; adding again may duplicate the item
  public void add(Bytes value) {
    Objects.requireNonNull(value, "value");
    long id = idAfter(ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
    KeyRange later = keys.itemsFrom(id);
    Condition isLast = new Condition(later, Condition.Subject.CREATE_REVISION, Condition.Relation.EQUAL, 0L);
    TxnResult first =
        etcd.keys()
            .run(Txn.when(isLast).then(Put.of(keys.item(id), value)).otherwise(Get.of(later).only(Get.Detail.KEYS)));
    if (first.succeeded()) {
      return;
    }
    // Items that arrive from now on are concurrent with this call, so any free ID after the last one will do.
    long last = first.got(0).keyValues().stream().filter(keys::isItem).mapToLong(keys::idOf).max().orElse(id);
    Bytes key;
    do {
      key = keys.item(idAfter(last));
    } while (!etcd.keys().run(Txn.when(Condition.absent(key)).then(Put.of(key, value))).succeeded());
  }

  /// The random step keeps concurrent producers from choosing the same ID.
  private long idAfter(long floor) {
    int step = 1 + etcd.scheduler().random().nextInt(ID_STEP_MAX);
    return highestId.updateAndGet(
        highest -> {
          long last = Math.max(highest, floor);
          if (last + step > QueueKeys.ID_MAX) {
            throw new RecipeException("the queue has no ID left after the key \"" + keys.item(last).text() + "\"");
          }
          return last + step;
        });
  }

  /// Claims the oldest item that no other consumer has. It waits for one, also through outages.
  ///
  /// @throws RequestException if the cluster refuses, for example for missing rights
  /// @throws IllegalStateException if the client is closed, also during the wait
  public Delivery take() throws InterruptedException {
    return poll(Retry.FOREVER).orElseThrow();
  }

  /// Like [#take], but gives up after `timeout`, even if faster consumers are the only cause. In an outage, it can
  /// take some seconds longer, and then throw.
  public Optional<Delivery> poll(Duration timeout) throws InterruptedException {
    try (ItemSearch search = new ItemSearch(etcd, keys, ttl, this::logForeignKey)) {
      return Retry.until(timeout, etcd, log, search);
    } catch (RequestException e) {
      if (Retry.isDenied(e)) {
        log.warn("a consumer must read and write the prefixes " + keys.items().key() + " and " + keys.claims().key());
      }
      throw e;
    }
  }

  private void logForeignKey(Bytes key) {
    if (hasLoggedForeignKey.compareAndSet(false, true)) {
      log.warn("ignoring the key \"" + key.text() + "\" and any others that do not end with an item's 19 digits");
    }
  }
}
