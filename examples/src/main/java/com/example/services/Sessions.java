package com.example.services;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/// Login sessions that end after an hour without use, kept in etcd with Kvorum's client.
public final class Sessions {
  private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

  private final Etcd etcd;

  public Sessions(Etcd etcd) {
    this.etcd = etcd;
  }

  /// Returns the token of the new session.
  public String logIn(String user) {
    String token = UUID.randomUUID().toString();
    long lease = etcd.leases().grant(IDLE_TIMEOUT).id();
    etcd.keys().repeating().run(Put.of("sessions/" + token, user).lease(lease));
    return token;
  }

  /// Returns the user of the session, and extends the session. Empty if the session has ended.
  public Optional<String> use(String token) {
    Optional<KeyValue> session = etcd.keys().get("sessions/" + token);
    session.ifPresent(found -> etcd.leases().renew(found.lease()));
    return session.map(KeyValue::text);
  }
}
