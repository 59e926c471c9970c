package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Put;
import java.time.Duration;

/// Checks that a lease ends neither early nor late, and that a renewed lease does not end.
final class LeaseCheck {
  private static final Duration SCAN = Duration.ofSeconds(1);
  /// More than 2^32 ms.
  private static final Duration LONG_TTL = Duration.ofDays(60);
  /// A new leader goes back to the last checkpoint, and an election can take several timeouts.
  private static final Duration DELAY_PER_LEADER = Duration.ofMinutes(5).plus(Cluster.ELECTION.multipliedBy(6));

  private final Agenda agenda;
  private final Etcd client;
  private final Disturbances disturbances;
  private int ended;

  LeaseCheck(Cluster cluster, Disturbances disturbances) {
    this.agenda = cluster.agenda();
    this.client = cluster.client(cluster.members().getFirst());
    this.disturbances = disturbances;
  }

  /// Holds leases during the next 20 hours. While there are leases, the leader asks the others twice a second, which
  /// takes most of the real time of a day.
  void planDay() {
    for (int i = 0; i < 30; i++) {
      agenda.after(agenda.upTo(Duration.ofHours(12)), () -> grant(agenda.upTo(Duration.ofHours(8))));
    }
    Lease kept = client.leases().keep(Duration.ofHours(1));
    client.keys().run(Put.of("/leases/kept", "").lease(kept));
    long longId = client.leases().grant(LONG_TTL).id();
    Duration longEnd = agenda.now().plus(LONG_TTL);
    int leaderChanges = disturbances.leaderChanges();
    agenda.after(
        Duration.ofHours(20),
        () -> {
          assertThat(kept.hold()).isEqualTo(Lease.Hold.SURE);
          assertThat(client.keys().get("/leases/kept")).isPresent();
          kept.close();
          Duration left = longEnd.minus(agenda.now());
          assertThat(client.leases().state(longId).left())
              .isBetween(left.minusSeconds(1), left.plus(delaySince(leaderChanges)));
          client.leases().revoke(longId);
        });
  }

  private void grant(Duration wanted) {
    var granted = client.leases().grant(Duration.ofSeconds(wanted.toSeconds() + 1));
    String key = "/leases/" + granted.id();
    client.keys().run(Put.of(key, "").lease(granted.id()));
    Duration end = agenda.now().plus(granted.ttl());
    int leaderChanges = disturbances.leaderChanges();
    agenda.after(granted.ttl().minusMillis(1), () -> check(key, end, leaderChanges));
  }

  private Duration delaySince(int leaderChanges) {
    return SCAN.plus(DELAY_PER_LEADER.multipliedBy(disturbances.leaderChanges() - leaderChanges));
  }

  private void check(String key, Duration end, int leaderChangesAtGrant) {
    boolean exists = client.keys().get(key).isPresent();
    if (agenda.now().compareTo(end) < 0) {
      assertThat(exists).as("%s exists until %s", key, end).isTrue();
    }
    Duration left = end.plus(delaySince(leaderChangesAtGrant)).minus(agenda.now());
    if (left.isPositive()) {
      agenda.after(left, () -> check(key, end, leaderChangesAtGrant));
    } else {
      assertThat(exists).as("%s exists after %s", key, end).isFalse();
      ended++;
    }
  }

  int ended() {
    return ended;
  }
}
