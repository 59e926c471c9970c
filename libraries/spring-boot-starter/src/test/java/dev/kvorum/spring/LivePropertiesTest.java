package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Await;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

@EtcdTest
@Timeout(60)
class LivePropertiesTest {
  @ConfigurationProperties("pool")
  record Pool(int size) {
    Pool {
      Assert.isTrue(size > 0, "the size must be positive");
    }
  }

  @ConfigurationProperties("pool")
  static class PoolBean {
    private int size;

    public void setSize(int size) {
      this.size = size;
    }
  }

  record Service(LiveProperties<Pool> pool, LiveProperties<PoolBean> poolBean) {}

  record Misuse(LiveProperties<String> text) {}

  record Suppliers(
      Supplier<Pool> pool,
      ObjectProvider<LiveProperties<Pool>> provider,
      Optional<Supplier<String>> unrelated,
      List<Supplier<?>> all) {}

  static class OwnSupplier {
    @Bean
    Supplier<Pool> fixedPool() {
      return () -> new Pool(7);
    }

    @Bean
    Integer size(Supplier<Pool> supplier) {
      return supplier.get().size();
    }
  }

  private static TestApplication startWith(EtcdMember member, Class<?> bean) {
    member.client().keys().put("app.yaml", "pool.size: 1");
    return start(member.endpoint(), context -> context.registerBean(bean), "spring.config.import=etcd:app.yaml");
  }

  @Test
  void anInvalidValueKeepsTheLastValidObject(EtcdMember member, Etcd etcd) throws Exception {
    try (var app = startWith(member, Service.class)) {
      Service service = app.bean(Service.class);
      PoolBean first = service.poolBean().get();
      for (String invalid : List.of("many", "0")) {
        etcd.keys().put("app.yaml", "pool.size: " + invalid);
        app.nextChange();
        assertThat(service.pool().get().size()).isEqualTo(1);
        assertThat(service.pool().failure()).isPresent();
      }
      etcd.keys().put("app.yaml", "pool.size: 2");
      app.nextChange();
      assertThat(service.pool().get().size()).isEqualTo(2);
      assertThat(service.pool().failure()).isEmpty();
      assertThat(service.poolBean().get().size).isEqualTo(2);
      assertThat(first.size).isEqualTo(1);
    }
  }

  @Test
  void anInvalidDocumentKeepsTheEnvironment(EtcdMember member, Etcd etcd) throws Exception {
    try (var app = startWith(member, Service.class)) {
      etcd.keys().put("app.yaml", "pool.size: 2");
      app.nextChange();
      etcd.keys().put("app.yaml", "pool: [");
      Await.until("the failure", () -> app.bean(Service.class).pool().failure().isPresent());
      assertThat(app.property("pool.size")).isEqualTo("2");
      etcd.keys().put("app.yaml", "pool.size: 3");
      assertThat(app.nextChange()).containsExactly("pool.size");
    }
  }

  @Test
  void aListenerThatBlocksAndThrowsDoesNotStopChanges(EtcdMember member, Etcd etcd) throws Exception {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    try (var app = startWith(member, Service.class)) {
      app.context()
          .addApplicationListener(
              event -> {
                if (event instanceof EtcdPropertiesChangedEvent) {
                  gate.join();
                }
              });
      etcd.keys().put("app.yaml", "pool.size: 2");
      app.nextChange();
      etcd.keys().put("app.yaml", "pool.size: 3");
      Await.until("the new size", () -> app.bean(Service.class).pool().get().size() == 3);
      gate.completeExceptionally(new IllegalStateException("broken listener"));
      assertThat(app.nextChange()).containsExactly("pool.size");
    }
  }

  @Test
  void itIsInjectedAsASupplierButIsNoSupplierBean(EtcdMember member) {
    try (var app = startWith(member, Suppliers.class)) {
      Suppliers suppliers = app.bean(Suppliers.class);
      assertThat(suppliers.pool().get().size()).isEqualTo(1);
      assertThat(suppliers.provider().getObject()).isSameAs(suppliers.pool());
      assertThat(suppliers.unrelated()).isEmpty();
      assertThat(suppliers.all()).isEmpty();
      assertThat(app.context().getBeanNamesForType(Supplier.class)).isEmpty();
    }
  }

  @Test
  void aSupplierOfTheApplicationIsPreferred(EtcdMember member) {
    try (var app = startWith(member, OwnSupplier.class)) {
      assertThat(app.bean(Integer.class)).isEqualTo(7);
    }
  }

  @Test
  void aTypeWithoutTheAnnotationIsRefused(EtcdMember member) {
    assertThatThrownBy(() -> startWith(member, Misuse.class))
        .hasMessageContaining("@ConfigurationProperties, but has java.lang.String");
  }
}
