package com.example.services;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.embed.Kvorum;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A server in this JVM needs no test framework. It needs Java 21.
class WithoutExtensionTest {
  @Test
  void oneLineStartsAServer() {
    try (Kvorum etcd = Kvorum.start()) {
      etcd.client().keys().put("greeting", "hello");

      assertEquals("hello", etcd.client().keys().get("greeting").orElseThrow().text());
    }
  }

  @Test
  void jetcdReadsWhatTheClientInThisJvmWrote() {
    try (Kvorum etcd = Kvorum.start();
        ServiceRegistry registry = new ServiceRegistry(etcd.listen())) {
      etcd.client().keys().put("services/billing/billing-1:8080", "billing-1:8080");

      assertEquals(List.of("billing-1:8080"), registry.addresses("billing"));
    }
  }
}
