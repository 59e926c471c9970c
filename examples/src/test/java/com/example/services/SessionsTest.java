package com.example.services;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Code that uses Kvorum's client receives it as a parameter. Each test has its own, empty server.
@EtcdTest
class SessionsTest {
  private final Sessions sessions;

  SessionsTest(Etcd etcd) {
    sessions = new Sessions(etcd);
  }

  @Test
  void anUnknownTokenHasNoUser() {
    assertEquals(Optional.empty(), sessions.use("unknown"));
  }

  @Test
  void aSessionSurvivesACrashOfEtcd(EtcdMember member) {
    String token = sessions.logIn("ada");

    member.kill();
    member.restart();

    assertEquals(Optional.of("ada"), sessions.use(token));
  }
}
