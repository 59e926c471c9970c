package com.example.coordination;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.LiveConfig;

/// Typed settings that follow the keys under a prefix.
final class ConfigExample {
  private ConfigExample() {}

  static void run(Etcd etcd) throws InterruptedException {
    record Limits(int connections, boolean readOnly) {}

    try (var limits = LiveConfig.open(etcd, "config/orders/",
        values -> new Limits(values.getInt("connections", 10), values.getBoolean("read-only", false)))) {
      limits.addListener(System.out::println);
      Thread.sleep(Long.MAX_VALUE); // call limits.get() for each request
    }
  }
}
