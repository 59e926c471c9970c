package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One consumer's search for an item of a [WorkQueue], until it has claimed one.
final class ItemSearch implements Retry.Attempt<Delivery>, AutoCloseable {
  /// One transaction tries this many items in order, so that concurrent consumers seldom need a second one.
  private static final int CANDIDATES_MAX = 8;
  private static final int PAGE_KEYS = 64;
  /// Other consumers can win all candidates. The queue need not be empty then, so even a poll without time tries again.
  private static final int ROUNDS_MAX = 8;

  private final Etcd etcd;
  private final QueueKeys keys;
  private final Duration ttl;
  private final Consumer<Bytes> onForeignKey;
  /// From the first attempt to claim an item, until a [Delivery] owns it.
  private @Nullable OwnedLease lease;

  ItemSearch(Etcd etcd, QueueKeys keys, Duration ttl, Consumer<Bytes> onForeignKey) {
    this.etcd = etcd;
    this.keys = keys;
    this.ttl = ttl;
    this.onForeignKey = onForeignKey;
  }

  @Override
  public Optional<Delivery> run(Etcd limited, Deadline deadline) throws InterruptedException {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      GetResult claims = limited.keys().get(keys.claims());
      List<KeyValue> candidates = unclaimed(limited, claims);
      if (candidates.isEmpty()) {
        WatchRequest added = WatchRequest.of(keys.itemsFrom(0)).onlyPuts().fromRevision(claims.revision() + 1);
        WatchRequest returned = WatchRequest.of(keys.claims()).onlyDeletes().fromRevision(claims.revision() + 1);
        ChangeWait.await(limited, deadline, added, returned);
        return Optional.empty();
      }
      Optional<Delivery> delivery = claimFirst(limited, candidates);
      if (delivery.isPresent()) {
        return delivery;
      }
    }
    long pauseNanos = Math.min(deadline.leftNanos(), Backoff.nanos(1, etcd.scheduler().random()));
    etcd.scheduler().pause(pauseNanos, new CompletableFuture<>());
    return Optional.empty();
  }

  private List<KeyValue> unclaimed(Etcd limited, GetResult claims) {
    Set<Bytes> claimed =
        claims.keyValues().stream().filter(claim -> claim.lease() != 0).map(KeyValue::key).collect(Collectors.toSet());
    Get items = Get.of(keys.items()).only(Get.Detail.KEYS);
    List<KeyValue> candidates = new ArrayList<>();
    for (GetResult page : limited.keys().pages(items, claimed.size() + PAGE_KEYS)) {
      for (KeyValue found : page.keyValues()) {
        if (!keys.isItem(found)) {
          onForeignKey.accept(found.key());
          if (found.key().compareTo(keys.itemsFrom(0).end()) >= 0) {
            return candidates;
          }
        } else if (candidates.size() < CANDIDATES_MAX && !claimed.contains(keys.claimOf(found))) {
          candidates.add(found);
        }
      }
      if (!candidates.isEmpty()) {
        break;
      }
    }
    return candidates;
  }

  private Optional<Delivery> claimFirst(Etcd limited, List<KeyValue> candidates) {
    OwnedLease own = lease == null ? new OwnedLease(limited, ttl) : lease;
    lease = own;
    TxnResult result;
    try {
      result = limited.keys().run(claim(candidates, own.lease()));
    } catch (RequestException e) {
      close(); // the claim may have been made, or may still arrive
      throw e;
    }
    long revision = result.revision();
    while (!result.succeeded() && !result.results().isEmpty()) {
      result = (TxnResult) result.results().get(0);
    }
    if (!result.succeeded()) {
      return Optional.empty();
    }
    KeyValue item = result.got(0).first().orElseThrow();
    lease = null;
    KeyValue claim = new KeyValue(keys.claimOf(item), Bytes.EMPTY, revision, revision, 1, own.lease().id());
    return Optional.of(new Delivery(etcd.keys(), item, claim, own));
  }

  /// A key without a lease is no claim, because it would keep its item for ever.
  private Txn claim(List<KeyValue> candidates, Lease own) {
    KeyValue item = candidates.get(0);
    Bytes claim = keys.claimOf(item);
    Condition isUnclaimed = new Condition(KeyRange.of(claim), Condition.Subject.LEASE, Condition.Relation.EQUAL, 0L);
    Txn first =
        Txn.when(Condition.unchanged(item), isUnclaimed)
            .then(Get.of(KeyRange.of(item.key())), Put.of(claim, Bytes.EMPTY).lease(own));
    return candidates.size() == 1 ? first : first.otherwise(claim(candidates.subList(1, candidates.size()), own));
  }

  @Override
  public void close() {
    if (lease != null) {
      lease.close();
      lease = null;
    }
  }
}
