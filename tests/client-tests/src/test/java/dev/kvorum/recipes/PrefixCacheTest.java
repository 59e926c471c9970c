package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrefixCacheTest extends RecipeFixture {
  private final List<List<String>> calls = new CopyOnWriteArrayList<>();

  private void record(Snapshot snapshot, List<Event> changes) {
    calls.add(changes.stream().map(event -> event.kind() + " " + event.key() + " of " + snapshot.size()).toList());
  }

  @Test
  void aListenerGetsThePresentKeysAndThenWholeTransactions() {
    keys.put("p/a", "1");
    PrefixCache cache = PrefixCache.open(etcd, "p/");
    Snapshot first = cache.snapshot();
    ListenerRegistration listener = cache.addListener(this::record);
    settle();
    keys.run(Txn.of(Put.of("p/b", "2"), Delete.of("p/a"), Put.of("q", "3")));
    settle();
    listener.close();
    keys.put("p/c", "3");
    settle();
    assertThat(calls).containsExactly(List.of("PUT p/a of 1"), List.of("DELETE p/a of 1", "PUT p/b of 1"));
    assertThat(first).extracting(KeyValue::text).containsExactly("1");
    assertThat(cache.snapshot()).extracting(KeyValue::text).containsExactly("2", "3");
  }

  @Test
  void anOutageIsReportedAndTheCacheCatchesUpAfterACompaction() {
    keys.run(Txn.of(Put.of("p/a", "1"), Put.of("p/same", "1")));
    PrefixCache cache = PrefixCache.open(etcd, "p/");
    cache.addListener(this::record);
    member.kill();
    advance(60);
    assertThat(cache.failure()).isPresent();
    assertThat(cache.snapshot().size()).isEqualTo(2);

    member.restart();
    keys.delete("p/a");
    keys.put("q", "1");
    cluster.compact();
    advance(5);

    assertThat(calls).hasSize(2).endsWith(List.of("DELETE p/a of 1"));
    assertThat(cache.failure()).isEmpty();
  }

  @Test
  void listenersThatBlockOrThrowDelayNothingAndAreCalledAgain() {
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    AtomicInteger thrown = new AtomicInteger();
    PrefixCache cache = PrefixCache.open(etcd, "p/");
    cache.addListener(
        (snapshot, changes) -> {
          record(snapshot, changes);
          blockUntil(unblocked);
        });
    cache.addListener(
        (snapshot, changes) -> {
          throw new AssertionError("expected by the test: " + thrown.incrementAndGet());
        });
    settle();
    for (String key : List.of("p/a", "p/b")) {
      keys.put(key, "");
      settle();
    }
    assertThat(cache.snapshot().size()).isEqualTo(2);
    assertThat(thrown).hasValue(3);
    unblocked.complete(null);
    settle();
    assertThat(calls).containsExactly(List.of(), List.of("PUT p/a of 2", "PUT p/b of 2"));
  }

  @Test
  void aRangeWithoutPermissionKeepsItsKeysAndReturnsWithThePermission() {
    Etcd app = restrictTo("a/", "b/", "empty/");
    Etcd root = cluster.newClient("root", "secret");
    root.keys().run(Txn.of(Put.of("a/1", "1"), Put.of("b/1", "1"), Put.of("c/1", "1")));
    PrefixCache cache = PrefixCache.open(app, Stream.of("a/", "b/", "c/", "empty/").map(KeyRange::prefix).toList());
    root.users().revokeRole("app", "empty/");
    root.keys().put("a/1", "1");
    advance(5);
    assertThat(cache.deniedRanges()).containsExactly(KeyRange.prefix("c/"), KeyRange.prefix("empty/"));
    assertThat(cache.whyBehind()).isEmpty();

    root.users().revokeRole("app", "b/");
    root.keys().run(Txn.of(Put.of("a/1", "2"), Put.of("b/1", "2")));
    advance(5);
    assertThat(cache.snapshot()).extracting(KeyValue::text).containsExactly("2", "1");
    assertThat(cache.whyBehind().orElseThrow()).hasMessageContainingAll("permission denied", "b/");

    root.users().grantRole("app", "b/");
    advance(2);
    assertThat(cache.snapshot()).extracting(KeyValue::text).containsExactly("2", "2");
    assertThat(cache.whyBehind()).isEmpty();

    root.users().grantRole("app", "root");
    advance(11);
    assertThat(cache.snapshot()).extracting(KeyValue::text).containsExactly("2", "2", "1");
  }

  @Test
  void manyCachesWaitForTheClusterOnFewThreadsAndAllReportThat() {
    List<PrefixCache> caches = IntStream.range(0, 200).mapToObj(i -> PrefixCache.open(etcd, "p/")).toList();
    member.kill();
    advance(5);
    assertThat(Thread.getAllStackTraces().values())
        .filteredOn(stack -> Arrays.toString(stack).contains("RangeFollower.load"))
        .hasSizeBetween(1, 8);
    assertThat(caches).allMatch(cache -> cache.whyBehind().isPresent());
    member.restart();
    keys.put("p/a", "1");
    advance(5);
    assertThat(caches).allMatch(cache -> cache.whyBehind().isEmpty() && cache.snapshot().size() == 1);
  }

  @Test
  void aQuickReconnectionIsNoFailure() {
    List<Exception> failures = new CopyOnWriteArrayList<>();
    PrefixCache cache = PrefixCache.open(etcd, "p/");
    cache.onFailure(failures::add);
    member.stop();
    member.restart();
    keys.put("p/a", "1");
    advance(5);
    assertThat(cache.snapshot().size()).isEqualTo(1);
    assertThat(failures).isEmpty();
  }
}
