package dev.kvorum.interop.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.client.Changes;
import dev.kvorum.client.CompactedException;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import dev.kvorum.client.Member;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.CiTier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Passes on every server that `-Dkvorum.junit.server` can name. [ServerChoiceTest] runs it on each.
@CiTier
@EtcdTest
class AnyServerTest {
  static final int TESTS = 5;

  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static Changes next(Watch watch) throws InterruptedException {
    return Objects.requireNonNull(watch.next(LIMIT), "no event");
  }

  @Test
  void transactionsAreConditionalAndWatchedUntilACompaction(EtcdCluster cluster, Etcd etcd) throws Exception {
    Txn claim = Txn.when(Condition.absent("job/owner")).then(Put.of("job/owner", "a"), Put.of("job/state", "taken"));
    long claimed;
    try (Watch watch = etcd.watch(KeyRange.prefix("job/"))) {
      claimed = etcd.keys().run(claim).revision();

      assertThat(etcd.keys().run(claim).succeeded()).isFalse();
      assertThat(etcd.keys().get(KeyRange.all()).keyValues()).extracting(KeyValue::text).containsExactly("a", "taken");
      assertThat(next(watch).events()).hasSize(2).allMatch(Event::isCreation);
    }

    assertThat(etcd.keys().delete("job/owner").revision()).isEqualTo(cluster.compact()).isEqualTo(cluster.compact());

    assertThatExceptionOfType(CompactedException.class)
        .isThrownBy(() -> next(etcd.watch(WatchRequest.prefix("job/").fromRevision(claimed))));
  }

  @Test
  void aLockPassesOnWhenItsLeaseExpires(EtcdCluster cluster, Etcd etcd) throws Exception {
    Etcd holder = cluster.newClient();
    Lock held = holder.lock("lock", holder.leases().keep(Duration.ofSeconds(3)));
    Lease waiter = etcd.leases().keep(LIMIT);
    assertThat(etcd.tryLock("lock", waiter, Duration.ZERO)).isEmpty();

    holder.close();

    assertThat(etcd.tryLock("lock", waiter, LIMIT).orElseThrow().revision()).isGreaterThan(held.revision());
    assertThat(etcd.leases().list()).containsExactly(waiter.id());
  }

  @Test
  void aPausedMemberAnswersAfterItResumes(EtcdMember member, Etcd etcd) {
    etcd.keys().put("key", "value");

    member.pause();
    assertThatExceptionOfType(RequestException.class)
        .isThrownBy(() -> etcd.keys().within(Duration.ofMillis(200)).get("key"));
    member.resume();

    assertThat(etcd.keys().get("key")).isPresent();
  }

  @Test
  @EtcdTest(flags = "--bcrypt-cost=4")
  void usersSurviveARestart(EtcdCluster cluster, EtcdMember member, Etcd etcd) {
    etcd.users().add("root", "secret");
    etcd.users().grantRole("root", "root");
    etcd.users().enableAuth();

    member.restart();

    assertThatExceptionOfType(RequestException.class).isThrownBy(() -> etcd.keys().get("key"));
    assertThat(cluster.newClient("root", "secret").keys().get("key")).isEmpty();
  }

  @Test
  @EtcdTest(members = 3)
  void keysAndWatchesSurviveAKilledLeaderAndThenAllMembers(EtcdCluster cluster, Etcd etcd) throws Exception {
    assertThat(etcd.members().list().stream().map(Member::id))
        .containsExactlyInAnyOrderElementsOf(cluster.members().stream().map(EtcdMember::id).toList());
    Watch watch = etcd.watch(KeyRange.of("key"));
    EtcdMember first = cluster.leader();

    first.kill();
    EtcdMember second = cluster.leader();
    second.client().keys().repeating().put("key", "value");

    assertThat(List.of(first.isRunning(), first.isLeader(), second.isLeader())).containsExactly(false, false, true);
    assertThat(next(watch).events().getFirst().keyValue().text()).isEqualTo("value");

    cluster.members().forEach(EtcdMember::kill);
    cluster.members().forEach(EtcdMember::restart);

    assertThat(first.client().keys().within(LIMIT).run(Get.of("key")).count()).isOne();
  }
}
