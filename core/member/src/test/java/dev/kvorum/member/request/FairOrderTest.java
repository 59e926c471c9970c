package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.SeededTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairOrderTest {
  private static final ClientId A1 = new ClientId("a", "1");
  private static final ClientId A2 = new ClientId("a", "2");
  private static final ClientId B1 = new ClientId("b", "1");

  private final FairOrder<ClientId> order = new FairOrder<>(0);

  private void add(ClientId client, int count, long cost) {
    for (int i = 0; i < count; i++) {
      order.add(client, client, cost);
    }
  }

  private List<ClientId> remove(int count) {
    return Stream.generate(order::remove).limit(count).toList();
  }

  @Test
  void clientsGetEqualCostWhateverTheirNumberOfConnections() {
    add(A1, 1_000, 10);
    add(A2, 1_000, 10);
    add(B1, 1_000, 40);

    List<ClientId> served = remove(500);

    assertThat(Collections.frequency(served, A1)).isEqualTo(200);
    assertThat(Collections.frequency(served, A2)).isEqualTo(200);
    assertThat(Collections.frequency(served, B1)).isEqualTo(100);
  }

  @Test
  void aCheapItemComesBeforeTheCostlyOnesOfManyConnectionsOfItsOwnClient() {
    for (int i = 0; i < 500; i++) {
      add(new ClientId("a", "noisy" + i), 2, 1_000_000);
    }
    remove(100);
    add(A1, 1, 1_000);

    assertThat(order.peek()).isEqualTo(A1);
  }

  @Test
  void aCostlyItemIsServedAlthoughNewConnectionsKeepBringingCheapOnes() {
    add(A1, 1, 1_000);
    int cheap = 0;
    do {
      add(new ClientId("a", "new" + cheap++), 1, 10);
    } while (!order.remove().equals(A1) && cheap < 10_000);

    assertThat(cheap).isBetween(100, 200);
  }

  @Test
  void connectionsTakeTurnsInBursts() {
    FairOrder<ClientId> bursts = new FairOrder<>(30);
    for (int i = 0; i < 10; i++) {
      bursts.add(A1, A1, 10);
      bursts.add(A2, A2, 10);
    }

    assertThat(Stream.generate(bursts::remove).limit(9)).containsExactly(A1, A1, A1, A2, A2, A2, A1, A1, A1);
  }

  @Test
  void aLaterChargeDelaysTheClientsOtherItems() {
    add(A1, 100, 10);
    add(B1, 100, 10);
    order.charge(A1, 500);

    assertThat(remove(50)).containsOnly(B1);
    assertThat(remove(2)).contains(A1);
  }

  @Test
  void aFlowSavesUpNoServiceWhileItIsIdle() {
    add(A1, 1, 10);
    add(B1, 1_000, 10);
    remove(500);
    add(A1, 100, 10);

    assertThat(Collections.frequency(remove(100), A1)).isBetween(49, 51);
  }

  @SeededTest
  void eachItemLeavesOnceAndInTheOrderOfItsConnection(long seed) {
    record Item(ClientId client, int number) {}

    Random random = new Random(seed);
    FairOrder<Item> items = new FairOrder<>(random.nextInt(2_000));
    List<Item> model = new ArrayList<>();
    Map<Item, FairOrder.Item<Item>> places = new HashMap<>();
    for (int i = 0; i < 5_000; i++) {
      ClientId client = new ClientId("c" + random.nextInt(4), "p" + random.nextInt(4));
      int step = random.nextInt(100);
      if (step < 50) {
        model.add(new Item(client, i));
        places.put(model.getLast(), items.add(client, model.getLast(), 1 + random.nextInt(1_000)));
      } else if (step < 55) {
        items.charge(client, random.nextInt(1_000));
      } else if (step < 56) {
        Predicate<Item> isUnwanted = item -> item.number() % 3 == 0;
        model.stream().filter(isUnwanted).map(places::get).forEach(items::remove);
        model.removeIf(isUnwanted);
      } else if (!model.isEmpty()) {
        Item next = items.remove();
        assertThat(model.stream().filter(item -> item.client().equals(next.client())).findFirst()).contains(next);
        model.remove(next);
      }
      assertThat(items.sizeOfClient(client))
          .isEqualTo(model.stream().filter(item -> item.client().name().equals(client.name())).count());
      assertThat(items.isEmpty()).isEqualTo(model.isEmpty());
    }
  }
}
