package com.example.services;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdClock;
import dev.kvorum.junit.EtcdTest;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Hours pass on the test's clock. That needs Java 21: on Java 17, these tests are skipped.
@EtcdTest
class SessionExpiryTest {
  @Test
  void anUnusedSessionEndsAfterAnHour(Etcd etcd, EtcdClock clock) {
    Sessions sessions = new Sessions(etcd);
    String token = sessions.logIn("ada");

    clock.advance(Duration.ofMinutes(61));

    assertEquals(Optional.empty(), sessions.use(token));
  }

  @Test
  void eachUseExtendsASession(Etcd etcd, EtcdClock clock) {
    Sessions sessions = new Sessions(etcd);
    String token = sessions.logIn("ada");

    clock.advance(Duration.ofMinutes(59));
    sessions.use(token);
    clock.advance(Duration.ofMinutes(59));

    assertEquals(Optional.of("ada"), sessions.use(token));
  }
}
