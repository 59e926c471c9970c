package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkQueueTest extends RecipeFixture {
  private final WorkQueue queue = new WorkQueue(etcd, "app/jobs");

  @Test
  void itemsKeepTheirOrderBehindAProducerWhoseClockIsAhead() throws Exception {
    keys.put("app/jobs/7000000000000000000", "0");
    for (int i = 1; i < 100; i++) {
      (i % 2 == 0 ? queue : new WorkQueue(etcd, "app/jobs")).add("" + i);
    }
    List<Delivery> taken = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      taken.add(queue.take());
      assertThat(taken.getLast().text()).isEqualTo("" + i);
    }
    assertThat(queue.poll(Duration.ZERO)).isEmpty();
    taken.forEach(delivery -> assertThat(delivery.ack()).isTrue());
    settle();
    assertThat(keys.get(KeyRange.all()).count()).isZero();
    assertThat(leases()).isEmpty();
  }

  @Test
  void theItemOfADeadConsumerGoesToAWaitingOne() {
    Etcd dying = cluster.newClient();
    Future<Delivery> first = start(new WorkQueue(dying, "app/jobs")::take);
    queue.add("job");
    settle();
    Future<Delivery> second = start(queue::take);
    advance(60);
    assertThat(second).isNotDone();
    dying.close();
    advance(11);
    assertThat(second.resultNow().key()).isEqualTo(first.resultNow().key());
  }

  @Test
  void onlyTheConsumerWithTheClaimAcknowledgesAndWrites() throws Exception {
    queue.add("job");
    queue.add("later");
    queue.take().close();
    Delivery late = queue.take();
    revokeAllLeases();
    Delivery current = queue.take();
    assertThat(current.text()).isEqualTo("job");
    assertThat(holds(late.guard())).isFalse();
    assertThat(late.ack(Put.of("result/late", "late"))).isFalse();
    assertThat(current.ack(Put.of("result/current", "current"))).isTrue();
    assertThat(keys.get(KeyRange.prefix("result/")).keyValues()).extracting(KeyValue::text).containsExactly("current");
    assertThatIllegalStateException().isThrownBy(current::ack);
  }

  @Test
  void foreignKeysAreNeitherDeliveredNorInTheWay() throws Exception {
    IntStream.range(0, 100).forEach(i -> keys.put("app/jobs/0" + i, "data"));
    keys.put("app/jobs/5", "data");
    queue.add("job");
    try (Delivery delivery = queue.take()) {
      assertThat(delivery.text()).isEqualTo("job");
      delivery.ack();
    }
    assertThat(queue.poll(Duration.ZERO)).isEmpty();
    assertThat(keys.get(KeyRange.prefix("app/jobs/")).count()).isEqualTo(101);
  }

  @Test
  void anItemThatCouldNotBeDeliveredIsRefused() throws Exception {
    keys.put("app/jobs/8999999999999999999", "data");
    assertThatThrownBy(() -> queue.add("refused")).hasMessageContaining("app/jobs/8999999999999999999");
    keys.delete("app/jobs/8999999999999999999");
    queue.add("job");
    assertThat(queue.take().text()).isEqualTo("job");
  }
}
