package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.KeyValue;
import dev.kvorum.client.NotDoneException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CounterTest extends RecipeFixture {
  private final Counter counter = new Counter(etcd, "count");

  @Test
  void aCounterStartsAtZeroAndIsDecimalText() {
    assertThat(counter.incrementAndGet()).isEqualTo(1);
    assertThat(counter.compareAndSet(0, 5)).isFalse();
    assertThat(counter.compareAndSet(1, 5)).isTrue();
    assertThat(counter.addAndGet(-7)).isEqualTo(-2);
    assertThat(keys.get("count").map(KeyValue::text)).contains("-2");
  }

  @Test
  void anOverflowOrAForeignValueChangesNothing() {
    counter.addAndGet(Long.MAX_VALUE);
    assertThatThrownBy(counter::incrementAndGet).isInstanceOf(ArithmeticException.class);
    assertThat(counter.get()).isEqualTo(Long.MAX_VALUE);
    keys.put("count", "data");
    assertThatThrownBy(counter::incrementAndGet).isInstanceOf(InvalidValueException.class);
    assertThat(keys.get("count").map(KeyValue::text)).contains("data");
  }

  @Test
  void contentionWithOtherClientsOutlastsTheTimeout() {
    member.slowDisk(Duration.ofMillis(10));
    List<Future<Long>> numbers = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      Counter own = new Counter(cluster.newClient().withTimeout(Duration.ofMillis(500)), "count");
      FutureTask<Long> task = new FutureTask<>(own::incrementAndGet);
      numbers.add(task);
      etcd.scheduler().run(task);
    }
    advance(20);
    assertThat(numbers).extracting(Future::resultNow).doesNotHaveDuplicates();
  }

  /// Tomcat has 200 threads by default.
  @Test
  void twoHundredThreadsShareOneCounter() {
    member.slowDisk(Duration.ofMillis(5));
    List<FutureTask<Long>> numbers =
        Stream.generate(() -> new FutureTask<>(counter::incrementAndGet)).limit(200).toList();
    numbers.forEach(etcd.scheduler()::run);
    advance(20);
    assertThat(numbers).extracting(Future::resultNow).doesNotHaveDuplicates();
  }

  @Test
  void anOutageEndsACallAtTheTimeout() {
    member.kill();
    Future<Long> number = start(counter::incrementAndGet);
    advance(15);
    assertThat(number.exceptionNow()).isInstanceOf(NotDoneException.class);
  }
}
