package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Condition.Relation;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Ports;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// All that a client can ask, of one server.
class EtcdTest {
  private static final Duration TTL = Duration.ofSeconds(30);

  private static Kvorum cluster;
  private static Etcd etcd;

  @BeforeAll
  static void start() {
    cluster = Kvorum.builder().name("m0").start();
    etcd = Etcd.connect(Endpoints.of(cluster));
  }

  @AfterAll
  static void stop() {
    etcd.close();
    cluster.close();
  }

  @Test
  void keysAreWrittenReadInAnyOrderAndDeleted() {
    Keys keys = etcd.keys();
    for (int i = 0; i < 5; i++) {
      keys.put("order/" + i, "v" + i);
    }
    GetResult newest = keys.run(Get.prefix("order/").orderedBy(Get.Order.MOD_REVISION).descending().limit(2));
    assertThat(newest.keyValues()).extracting(KeyValue::text).containsExactly("v4", "v3");
    assertThat(newest.count()).isEqualTo(5);
    assertThat(newest.more()).isTrue();
    assertThat(keys.run(Get.prefix("order/").only(Get.Detail.COUNT)).count()).isEqualTo(5);
    assertThat(keys.run(Get.prefix("order/").only(Get.Detail.KEYS)).first().orElseThrow().value().isEmpty()).isTrue();
    KeyValue first = keys.get("order/0").orElseThrow();
    keys.put("order/0", "again");
    assertThat(keys.run(Get.of("order/0").atRevision(first.modRevision())).first()).contains(first);
    PutResult replaced = keys.run(Put.of("order/0", "more").withPrevious());
    assertThat(replaced.previous()).extracting(KeyValue::text).isEqualTo("again");
    assertThat(keys.delete(KeyRange.prefix("order/")).deleted()).isEqualTo(5);
    assertThat(keys.get("order/0")).isEmpty();
  }

  @Test
  void aTransactionTakesTheBranchThatItsConditionsChoose() {
    Txn take =
        Txn.when(Condition.absent("txn/owner"))
            .then(Put.of("txn/owner", "me"), Get.of("txn/owner"))
            .otherwise(Txn.of(Get.of("txn/owner")), Delete.of("txn/other"));
    TxnResult taken = etcd.keys().run(take);
    assertThat(taken.succeeded()).isTrue();
    assertThat(taken.got(1).first().orElseThrow().createRevision()).isEqualTo(taken.revision());
    TxnResult refused = etcd.keys().run(take);
    assertThat(refused.succeeded()).isFalse();
    assertThat(((TxnResult) refused.results().get(0)).got(0).first().orElseThrow().text()).isEqualTo("me");
    assertThat(etcd.keys().run(Txn.when(Condition.value("txn/owner", Relation.GREATER, "ma"))).succeeded()).isTrue();
  }

  @Test
  void futuresAreThereForWhoeverDoesNotWait() throws Exception {
    long revision =
        etcd.keys()
            .submit(Put.of("later", "1"))
            .thenCompose(put -> etcd.keys().submit(Get.of("later").atRevision(put.revision())))
            .get(20, TimeUnit.SECONDS)
            .first()
            .orElseThrow()
            .modRevision();
    assertThat(revision).isPositive();
  }

  @Test
  void refusalsCarryEtcdsOwnWords() {
    assertThatThrownBy(() -> etcd.keys().run(Get.of("k").atRevision(1_000_000)))
        .isInstanceOfSatisfying(
            NotDoneException.class, refusal -> assertThat(refusal.error()).isEqualTo(EtcdError.FUTURE_REV));
    assertThatThrownBy(() -> etcd.leases().revoke(4711)).hasMessage(EtcdError.LEASE_NOT_FOUND.message());
    assertThatThrownBy(() -> etcd.leases().renew(4711)).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aWatchTellsWhatWasThereBeforeAndItsHistory() throws Exception {
    long revision = etcd.keys().put("watch/a", "1").revision();
    try (Watch watch = etcd.watch(WatchRequest.prefix("watch/").fromRevision(revision).withPrevious())) {
      etcd.keys().run(Txn.of(Put.of("watch/a", "2"), Put.of("watch/b", "3")));
      etcd.keys().delete("watch/a");
      assertThat(watch.next().events().get(0).isCreation()).isTrue();
      assertThat(watch.next().events()).extracting(event -> event.keyValue().text()).containsExactly("2", "3");
      Event deletion = watch.next().events().get(0);
      assertThat(deletion.kind()).isEqualTo(Event.Kind.DELETE);
      assertThat(deletion.previous()).extracting(KeyValue::text).isEqualTo("2");
    }
  }

  @Test
  void aWatchOfCompactedHistorySaysSo() throws Exception {
    long revision = etcd.keys().put("compacted", "1").revision();
    etcd.keys().compact(etcd.keys().put("compacted", "2").revision(), true);
    try (Watch watch = etcd.watch(WatchRequest.of("compacted").fromRevision(revision))) {
      assertThatThrownBy(watch::next).isInstanceOf(CompactedException.class);
    }
  }

  @Test
  void aLeaseHoldsItsKeysUntilItIsClosed() {
    long id;
    try (Lease lease = etcd.leases().keep(TTL)) {
      id = lease.id();
      etcd.keys().run(Put.of("leased", "1").lease(lease));
      assertThat(etcd.leases().state(id).keys()).containsExactly(Bytes.of("leased"));
      assertThat(etcd.leases().list()).contains(id);
    }
    assertThat(etcd.keys().get("leased")).isEmpty();
    assertThat(etcd.leases().state(id).left()).isNegative();
  }

  @Test
  void aLockIsHeldByOneAndPassedOnInOrder() throws Exception {
    try (Lease mine = etcd.leases().keep(TTL);
        Lease yours = etcd.leases().keep(TTL)) {
      Lock lock = etcd.lock("lock", mine);
      assertThat(lock.isHeld()).isTrue();
      assertThat(etcd.tryLock("lock", yours, Duration.ZERO)).isEmpty();
      assertThatThrownBy(() -> etcd.lock("lock", mine)).isInstanceOf(IllegalStateException.class);
      CompletableFuture<Lock> next = CompletableFuture.supplyAsync(() -> lock("lock", yours));
      assertThat(etcd.keys().run(Txn.when(lock.isMine())).succeeded()).isTrue();
      lock.close();
      assertThat(etcd.keys().run(Txn.when(lock.isMine())).succeeded()).isFalse();
      Lock passed = next.get(20, TimeUnit.SECONDS);
      assertThat(passed.isHeld()).isTrue();
      assertThat(lock.isHeld()).isFalse();
      etcd.leases().revoke(yours.id());
      assertThatThrownBy(() -> etcd.election("lock").campaign(yours, "")).isInstanceOf(IllegalStateException.class);
    }
  }

  private static Lock lock(String name, Lease lease) {
    try {
      return etcd.lock(name, lease);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anElectionHasOneLeaderWhomAllCanSee() throws Exception {
    try (Lease first = etcd.leases().keep(TTL);
        Lease second = etcd.leases().keep(TTL);
        Leaders leaders = etcd.election("chair").observe()) {
      Leadership leadership = etcd.election("chair").campaign(first, "one");
      assertThat(leaders.next().text()).isEqualTo("one");
      leadership.proclaim("one, still");
      assertThat(leaders.next().text()).isEqualTo("one, still");
      CompletableFuture<Leadership> next = CompletableFuture.supplyAsync(() -> campaign(second));
      leadership.close();
      assertThat(next.get(20, TimeUnit.SECONDS).isHeld()).isTrue();
      assertThat(leaders.next().text()).isEqualTo("two");
      assertThat(etcd.election("chair").leader()).map(KeyValue::text).contains("two");
    }
  }

  private static Leadership campaign(Lease lease) {
    try {
      return etcd.election("chair").campaign(lease, "two");
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aWrongPeerUrlIsNotSent() {
    assertThatThrownBy(() -> etcd.members().update(1, List.of("http://[::1%lo]:1")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theClusterTellsOfItsMembersAndTheirState() throws Exception {
    Member member = etcd.members().list().get(0);
    assertThat(member.name()).isEqualTo("m0");
    assertThat(member.clientUrls()).containsExactly(Endpoints.of(cluster));
    Status status = etcd.maintenance().status();
    assertThat(status.isLeader()).isTrue();
    assertThat(status.member()).isEqualTo(member.id());
    assertThat(etcd.maintenance().alarms()).isEmpty();
    assertThat(etcd.maintenance().hashKeys(0).revision()).isPositive();
    etcd.maintenance().defragment();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    long bytes = etcd.maintenance().snapshot(file);
    byte[] snapshot = file.toByteArray();
    assertThat(snapshot).hasSize((int) bytes);
    int end = snapshot.length - 32;
    assertThat(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(snapshot, end)))
        .isEqualTo(Arrays.copyOfRange(snapshot, end, snapshot.length));
  }

  @Test
  void usersAndRolesAreKept() {
    Users users = etcd.users();
    users.add("ann", "secret");
    users.addWithoutPassword("bob");
    users.addRole("reader");
    Permission permission = new Permission(Permission.Access.READ, KeyRange.prefix("public/"));
    users.grant("reader", permission);
    users.grantRole("ann", "reader");
    assertThat(users.list()).contains("ann", "bob");
    assertThat(users.rolesOf("ann")).containsExactly("reader");
    assertThat(users.permissionsOf("reader")).isEqualTo(List.of(permission));
    users.revoke("reader", permission.range());
    assertThat(users.permissionsOf("reader")).isEmpty();
    assertThat(users.isAuthEnabled()).isFalse();
  }

  @Test
  void membersAreFoundOutByTheUrlsTheyAdvertise() {
    String advertised = Endpoints.of(cluster)[0];
    String given = advertised.replace("http://127.0.0.1", "localhost");
    ManualTimer time = new ManualTimer();
    try (Cluster calls = new Cluster(ClusterSettings.of(List.of(given)))) {
      new MemberLearner(new Requests(calls, time, TTL), calls, List.of(given)).begin();
      time.advance(Duration.ZERO);
      assertThat(calls.endpoints()).containsExactly(given, advertised);
    }
  }

  @Test
  void aClientWithoutAServerSaysSoInTime() {
    Settings absent = Settings.of("127.0.0.1:" + Ports.reserve());
    String message = "";
    // a request that ends before the first attempt to connect has failed cannot name the reason
    for (int millis = 300; !message.contains("connection refused") && millis < 30_000; millis *= 4) {
      try (Etcd nobody = Etcd.connect(absent.within(Duration.ofMillis(millis)))) {
        message = String.valueOf(assertThrows(NotDoneException.class, () -> nobody.keys().put("a", "b")).getMessage());
      }
    }
    assertThat(message).contains("connection refused");
  }
}
