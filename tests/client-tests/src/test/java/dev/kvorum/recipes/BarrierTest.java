package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Lease;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class BarrierTest extends RecipeFixture {
  private final Barrier barrier = new Barrier(etcd, "gate");

  @Test
  void aWaiterPassesEvenIfTheBarrierWasHeldAgainDuringAnOutage() throws Exception {
    assertThat(barrier.hold()).isTrue();
    assertThat(barrier.hold()).isFalse();
    Future<Boolean> waiter = start(() -> barrier.await(Duration.ofHours(1)));
    member.kill();
    advance(40);
    member.restart();
    assertThat(waiter).isNotDone();
    barrier.release();
    barrier.hold();
    cluster.compact();
    advance(5);
    assertThat(waiter.resultNow()).isTrue();
    assertThat(barrier.await(Duration.ZERO)).isFalse();
  }

  @Test
  void aBarrierWithALeaseOpensWhenItsHolderDies() {
    Lease lease = etcd.leases().keep(Duration.ofSeconds(5));
    barrier.hold(lease);
    Future<Boolean> waiter = start(() -> barrier.await(Duration.ofHours(1)));
    assertThat(waiter).isNotDone();
    lease.abandon();
    advance(6);
    assertThat(waiter.resultNow()).isTrue();
  }
}
