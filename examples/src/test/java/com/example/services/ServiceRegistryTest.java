package com.example.services;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Code that uses jetcd, or any other client, connects to the cluster's endpoints.
@EtcdTest
class ServiceRegistryTest {
  private ServiceRegistry registry;

  @BeforeEach
  void connect(EtcdCluster cluster) {
    registry = new ServiceRegistry(cluster.endpoints());
  }

  @AfterEach
  void disconnect() {
    registry.close();
  }

  @Test
  void listsTheAddressesOfOneService() {
    registry.register("billing", "billing-1:8080");
    registry.register("billing", "billing-2:8080");
    registry.register("search", "search-1:8080");

    assertEquals(List.of("billing-1:8080", "billing-2:8080"), registry.addresses("billing"));
  }

  @Test
  void reportsANewAddress() throws Exception {
    CompletableFuture<String> reported = new CompletableFuture<>();
    registry.onRegistration("billing", reported::complete);

    registry.register("billing", "billing-1:8080");

    assertEquals("billing-1:8080", reported.get(30, TimeUnit.SECONDS));
  }

  @Test
  @EtcdTest(members = 3)
  void addressesSurviveTheLossOfTheLeader(EtcdCluster cluster) {
    registry.register("billing", "billing-1:8080");

    cluster.leader().kill();

    EtcdMember successor = cluster.leader();
    try (ServiceRegistry other = new ServiceRegistry(List.of(successor.endpoint()))) {
      assertEquals(List.of("billing-1:8080"), other.addresses("billing"));
    }
  }
}
