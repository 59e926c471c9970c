package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.api.EtcdError;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.SeededTest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamespaceTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Kvorum server = Kvorum.start();
  private final Etcd root = server.client();
  private final Etcd view = root.namespace("a/");

  @AfterEach
  void stop() {
    server.close();
  }

  private static Bytes randomKey(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(30) == 0 ? 0 : random.nextInt(1, 3)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) random.nextInt(-1, 2);
    }
    return Bytes.of(key);
  }

  private static KeyRange randomRange(SplittableRandom random) {
    return switch (random.nextInt(5)) {
      case 0 -> KeyRange.all();
      case 1 -> KeyRange.from(randomKey(random));
      case 2 -> KeyRange.prefix(randomKey(random));
      case 3 -> new KeyRange(randomKey(random), randomKey(random));
      default -> KeyRange.of(randomKey(random));
    };
  }

  private static Operation<?> randomOperation(SplittableRandom random) {
    return switch (random.nextInt(8)) {
      case 0 -> Delete.of(randomRange(random)).withPrevious();
      case 1, 2 -> Get.of(randomRange(random)).limit(random.nextInt(4));
      case 3, 4 ->
          Txn.when(new Condition(randomRange(random), Condition.Subject.VERSION, Condition.Relation.EQUAL, 1L))
              .then(randomOperation(random))
              .otherwise(randomOperation(random));
      default -> Put.of(randomKey(random), randomKey(random)).withPrevious();
    };
  }

  private static Object outcome(Etcd etcd, Operation<?> operation) {
    try {
      return etcd.keys().run(operation);
    } catch (NotDoneException e) {
      return e.text();
    }
  }

  @SeededTest
  void aNamespaceBehavesLikeAServerOfItsOwn(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    try (Kvorum reference = Kvorum.start();
        Watch expected = reference.client().watch(WatchRequest.of(KeyRange.all()).withPrevious());
        Watch actual = view.watch(WatchRequest.of(KeyRange.all()).withPrevious())) {
      long last = 0;
      for (int i = 0; i < 500; i++) {
        Operation<?> operation = randomOperation(random);
        Object outcome = outcome(reference.client(), operation);
        assertThat(outcome(view, operation)).as("%s", operation).isEqualTo(outcome);
        last = outcome instanceof Result result ? result.revision() : last;
      }
      for (long revision = 2; revision <= last; revision++) {
        assertThat(actual.next(MINUTE)).isNotNull().isEqualTo(expected.next(MINUTE));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"612f", "63ff", "ffff", "00"})
  void noRangeReachesTheNeighboursOrThePrefixItself(String hex) {
    for (String outside : List.of("00", "01", "612e", "612f", "6130", "63ff", "64", "ff", "fffe", "ffff")) {
      root.keys().put(Bytes.of(HexFormat.of().parseHex(outside)), Bytes.EMPTY);
    }
    Keys keys = root.namespace(Bytes.of(HexFormat.of().parseHex(hex))).keys();
    keys.put(Bytes.of((byte) 0), Bytes.EMPTY);
    keys.put(Bytes.of((byte) 0xff), Bytes.EMPTY);
    assertThat(keys.pages(Get.prefix(""), 1)).hasSize(2);
    assertThat(assertThrows(NotDoneException.class, () -> keys.delete("")).error()).isEqualTo(EtcdError.EMPTY_KEY);
    assertThat(keys.delete(KeyRange.all()).deleted()).isEqualTo(2);
    assertThat(root.keys().get(KeyRange.all()).count()).isEqualTo(10);
  }

  @Test
  void namespacesNestAndALeaseListsOnlyTheKeysInside() {
    Lease lease = root.leases().keep(MINUTE);
    try (Etcd etcd = Etcd.connect(Settings.of(Endpoints.of(server)), ClientOptions.defaults().namespace("a/"))) {
      etcd.withTimeout(MINUTE).namespace("b/").keys().repeating().run(Put.of("key", "").lease(lease));
    }
    root.keys().run(Put.of("other", "").lease(lease));
    assertThat(root.keys().get("a/b/key")).isPresent();
    assertThat(view.leases().state(lease.id()).keys()).containsExactly(Bytes.of("b/key"));
  }

  @Test
  void aLockAndItsGuardBelongToOneNamespace() throws Exception {
    Lease lease = root.leases().keep(MINUTE);
    Etcd other = root.namespace("b/");
    Lock lock = view.lock("lock", lease);
    assertThat(other.tryLock("lock", lease, Duration.ZERO)).isPresent();
    assertThrows(IllegalStateException.class, () -> root.tryLock("a/lock", lease, Duration.ZERO));
    assertThat(root.tryLock("a/lock", root.leases().keep(MINUTE), Duration.ZERO)).isEmpty();
    Txn guarded = Txn.when(lock.isMine());
    assertThat(view.keys().run(guarded).succeeded()).isTrue();
    assertThat(other.keys().run(guarded).succeeded()).isFalse();
    assertThat(root.keys().run(guarded).succeeded()).isFalse();
  }

  /// The clock stands still, so only the watches can report the deletion.
  @Test
  void holdersWaitersAndObserversWatchInsideTheNamespace() throws Exception {
    try (Kvorum frozen = Kvorum.builder().manualClock().start()) {
      Etcd etcd = frozen.client().namespace("a/");
      Election election = etcd.election("e");
      Leadership first = election.campaign(etcd.leases().keep(MINUTE), "first");
      Leaders leaders = election.observe();
      Watch joins = frozen.client().watch(KeyRange.prefix("a/e/"));
      Bytes firstKey = leaders.next().key();
      FutureTask<Leadership> second = new FutureTask<>(() -> election.campaign(etcd.leases().keep(MINUTE), "second"));
      Thread.startVirtualThread(second);
      assertThat(joins.next(MINUTE)).isNotNull();
      frozen.client().keys().delete("a/" + firstKey.text());
      assertThat(first.lost()).succeedsWithin(MINUTE);
      assertThat(second).succeedsWithin(MINUTE);
      assertThat(leaders.next().text()).isEqualTo("second");
      frozen.client().close();
      assertThat(second.get().lost()).succeedsWithin(MINUTE);
      assertThat(second.get().isHeld()).isFalse();
    }
  }

  @Test
  void aWatchResumesAfterARestartAndEndsWithTheClientButNotWithTheView() throws Exception {
    Watch watch = view.watch(KeyRange.all());
    view.keys().put("before", "");
    assertThat(watch.next().events()).extracting(Event::key).containsExactly(Bytes.of("before"));
    view.close();
    server.members().getFirst().stop();
    server.members().getFirst().restart();
    root.keys().repeating().run(Txn.of(Put.of("a/", ""), Put.of("a/after", ""), Put.of("b", "")));
    assertThat(watch.next().events()).extracting(Event::key).containsExactly(Bytes.of("after"));
    root.close();
    assertThat(view.isClosed()).isTrue();
    assertThatThrownBy(watch::next).hasMessage("the client is closed");
  }
}
