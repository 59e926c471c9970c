package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Maintenance;
import dev.kvorum.embed.member.ShiftedMember;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Writes keys, and checks that no acknowledged write is lost, that the quota holds, and that the history is compacted
/// neither early nor late.
final class KeyCheck {
  private static final int KEYS = Cluster.QUOTA_KEYS / 2;
  /// One period, a sample each for the retention and for a new leader, and an election.
  private static final Duration COMPACTION_DELAY_MAX = Duration.ofMinutes(60 + 6 + 6 + 10);

  private final Cluster cluster;
  private final Agenda agenda;
  private final WatchedHistory history;
  private final RandomGenerator random;
  private final Map<String, String> acknowledged = new TreeMap<>();

  KeyCheck(Cluster cluster, WatchedHistory history, RandomGenerator random) {
    this.cluster = cluster;
    this.agenda = cluster.agenda();
    this.history = history;
    this.random = random;
  }

  Map<String, String> acknowledged() {
    return Collections.unmodifiableMap(acknowledged);
  }

  /// The names of the keys change, so that a table by key would grow.
  void write(ShiftedMember member) {
    Keys keys = cluster.client(member).keys();
    String key = Cluster.QUOTA_PREFIX + Long.toHexString(random.nextLong());
    if (acknowledged.size() == KEYS) {
      String old = acknowledged.keySet().stream().skip(random.nextInt(KEYS)).findFirst().orElseThrow();
      if (random.nextBoolean()) {
        key = old;
      } else {
        keys.delete(old);
        acknowledged.remove(old);
      }
    }
    String value = Long.toHexString(random.nextLong()).repeat(random.nextInt(1, 100));
    keys.put(key, value);
    acknowledged.put(key, value);
  }

  void checkKeys() {
    for (ShiftedMember member : cluster.members()) {
      Map<String, String> stored = new TreeMap<>();
      cluster.client(member).keys().get(KeyRange.prefix(Cluster.QUOTA_PREFIX)).keyValues()
          .forEach(each -> stored.put(each.key().text(), each.text()));
      assertThat(stored).as("the keys of %s", member).isEqualTo(acknowledged);
    }
    long revision = history.revisionAt(agenda.now());
    assertThat(cluster.members())
        .extracting(member -> cluster.root(member).maintenance().hashKeys(0))
        .containsOnly(cluster.root().maintenance().hashKeys(revision))
        .extracting(Maintenance.KeysHash::revision)
        .containsOnly(revision);
  }

  void checkCompaction() {
    Keys keys = cluster.client(cluster.members().getFirst()).keys();
    Duration limit = agenda.now().minus(Cluster.HISTORY);
    long retained = history.revisionAt(limit);
    assertThat(keys.run(Get.of("/").atRevision(retained)).count()).isZero(); // throws if it is compacted
    long expired = history.revisionAt(limit.minus(COMPACTION_DELAY_MAX)) - 1;
    // A restarted member may lead, and has to sample the whole retention again.
    boolean hasSamples = cluster.members().getLast().uptime().compareTo(Cluster.HISTORY.plus(COMPACTION_DELAY_MAX)) > 0;
    if (expired > 0 && hasSamples) {
      assertThatThrownBy(() -> keys.run(Get.of("/").atRevision(expired)), "revision %d is not compacted", expired)
          .hasMessageContaining(EtcdError.COMPACTED.message());
    }
  }

  /// Fills the quota, which shows that no member has miscounted.
  void checkQuota() {
    for (int count = acknowledged.size(); count < Cluster.QUOTA_KEYS; count++) {
      cluster.client(cluster.members().get(count % 3)).keys().put(Cluster.QUOTA_PREFIX + count, "");
    }
    for (ShiftedMember member : cluster.members()) {
      assertThatThrownBy(() -> cluster.client(member).keys().put(Cluster.QUOTA_PREFIX + "more", ""))
          .hasMessageContaining("is limited to " + Cluster.QUOTA_KEYS + " keys");
    }
  }
}
