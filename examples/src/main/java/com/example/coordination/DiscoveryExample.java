package com.example.coordination;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.ServiceDiscovery;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;

/// Instances of a service register their addresses, and a client follows the list.
final class DiscoveryExample {
  private DiscoveryExample() {}

  static void register(Etcd etcd, String address) throws InterruptedException {
    try (var registration = ServiceRegistration.register(etcd, "services/orders", address)) {
      System.out.println("registered " + address);
      Thread.sleep(Long.MAX_VALUE); // serve requests here
    }
  }

  static void discover(Etcd etcd) throws InterruptedException {
    try (var orders = ServiceDiscovery.open(etcd, "services/orders")) {
      orders.addListener(instances -> System.out.println(instances.stream().map(ServiceInstance::address).toList()));
      Thread.sleep(Long.MAX_VALUE); // call orders.next() for each request
    }
  }
}
