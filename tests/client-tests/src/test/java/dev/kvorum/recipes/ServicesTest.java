package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Put;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServicesTest extends RecipeFixture {
  private static final ServiceInstance INSTANCE = ServiceInstance.of("a:1");

  private final ServiceRegistration registration = ServiceRegistration.register(etcd, "orders", INSTANCE);
  private final ServiceDiscovery discovery = ServiceDiscovery.open(cluster.newClient(), "orders");

  @Test
  void aRegistrationComesBackByItself() {
    List<Runnable> faults =
        List.of(
            this::revokeAllLeases,
            () -> keys.delete("orders/a:1"),
            () -> keys.put("orders/a:1", "overwritten"),
            () -> keys.run(Put.of("orders/a:1", "overwritten").lease(Put.SAME_LEASE)));
    for (Runnable fault : faults) {
      fault.run();
      advance(1);
      assertThat(discovery.instances()).containsExactly(INSTANCE);
      assertThat(registration.isRegistered()).isTrue();
      assertThat(registration.failure()).isEmpty();
    }
    registration.close();
    advance(1);
    assertThat(discovery.next()).isEmpty();
    assertThat(leases()).isEmpty();
  }

  @Test
  void listenersSeeNewMetadataAndTheEndOfADeadInstance() {
    List<List<ServiceInstance>> lists = new CopyOnWriteArrayList<>();
    discovery.addListener(lists::add);
    settle();
    registration.updateMetadata(Map.of("zone", "b"));
    settle();
    etcd.close();
    advance(11);
    assertThat(lists)
        .containsExactly(List.of(INSTANCE), List.of(INSTANCE.withMetadata(Map.of("zone", "b"))), List.of());
  }

  @Test
  void twoRegistrationsWithOneIdDoNotFight() {
    ServiceRegistration newer =
        ServiceRegistration.register(etcd, "orders", new ServiceInstance("a:1", "newer:2", Map.of()));
    advance(30);
    assertThat(keys.get("orders/a:1").orElseThrow().version()).isEqualTo(2);
    assertThat(registration.isRegistered()).isFalse();
    assertThat(registration.failure().orElseThrow()).hasMessageContainingAll("newer:2", "do not find a:1", "own ID");
    newer.close();
    settle();
    assertThat(registration.isRegistered()).isTrue();
  }

  @Test
  void textInLatin1IsNotGarbled() {
    String value = "{\"Addr\":\"b:1\",\"Metadata\":{\"zone\":\"Zürich\"}}";
    keys.put(Bytes.of("orders/b"), Bytes.of(value.getBytes(StandardCharsets.ISO_8859_1)));
    settle();
    assertThat(discovery.instances().getLast().metadata()).containsEntry("zone", "Zürich");
    assertThat(LiveConfig.open(etcd, "orders/", ConfigValues::asMap).get()).containsEntry("b", value);
  }

  @Test
  void aForeignKeyIsLeftOutAndReported() {
    keys.put("orders/notes", "data");
    ServiceRegistration.register(etcd, "orders", "b:1");
    ServiceRegistration.register(etcd, "orders2", "c:1");
    settle();
    assertThat(Stream.generate(() -> discovery.next().orElseThrow().address()).limit(4))
        .containsExactlyInAnyOrder("a:1", "b:1", "a:1", "b:1");
    assertThat(discovery.failure().orElseThrow()).hasMessageContaining("orders/notes");
    keys.delete("orders/notes");
    settle();
    assertThat(discovery.failure()).isEmpty();
  }
}
