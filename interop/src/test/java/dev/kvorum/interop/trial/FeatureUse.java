package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import java.util.SplittableRandom;

/// Makes the features of an [AllFeaturesCluster] act under load, so that they leave their files and log entries.
record FeatureUse(AllFeaturesCluster members, Load load) {
  private static final int CLIENT = 80;
  private static final int LARGE_BYTES = AllFeaturesCluster.QUOTA_BYTES / 16;

  void run(SplittableRandom random) {
    Node replica = members.addReplica();
    putUntilAcknowledged(replica, AllFeaturesCluster.LIMITED_PREFIX + "first", 0);
    requireQuota(replica);
    replaceDamagedVoter(random);
    fillDatabase();
    Node preferred = members.voters().getLast();
    members.lead(preferred); // its stop ends the effect of all transfers by hand
    members.awaitBackup();
    preferred.stop();
    members.start(preferred, Program.underTest(), flags -> flags);
    Await.until(preferred + " leads by priority", () -> preferred.equals(members.leaderNow()));
    load.requireEqualMembers();
  }

  void requireQuota(Node node) {
    load.requireEqualMembers();
    Await.until(
        node + " refuses a second key",
        () -> {
          assertThat(put(node, AllFeaturesCluster.LIMITED_PREFIX + "refused", 0)).isFalse();
          return load.history().error(CLIENT).contains("quota exceeded");
        });
  }

  private void replaceDamagedVoter(SplittableRandom random) {
    Node node = members.voters().get(1);
    long oldId = node.id();
    node.stop();
    ByteFlips.inDatabase(node.data(), random);
    members.start(node, Program.underTest(), flags -> flags);
    node.awaitReady();
    assertThat(node.output()).contains(Node.SNAPSHOT_APPLIED);
    assertThat(node.data().resolve("set-aside")).isNotEmptyDirectory();
    assertThat(members.membership()).hasSize(4).doesNotContainKey(oldId).containsEntry(node.id(), false);
  }

  /// `--compact-at-quota` would wait five minutes, so `etcdctl` proposes the same log entry. The members do the rest.
  private void fillDatabase() {
    Node node = members.voters().getFirst();
    for (int i = 0; i < 10; i++) {
      putUntilAcknowledged(node, "large", LARGE_BYTES);
    }
    members.awaitBackup();
    long revision = members.leader().revision();
    load.awaitWrites(100); // the watchers pass that revision
    Await.until(
        "the database is full",
        () -> !put(node, "large", LARGE_BYTES) && load.history().error(CLIENT).contains("database space exceeded"));
    members.etcdctl("compaction --physical " + revision);
    putUntilAcknowledged(node, "large", 0);
    Await.until(
        "a voter reports the cleared alarm",
        () -> members.voters().stream().anyMatch(voter -> members.reports(voter).count("alarm_cleared") > 0));
  }

  void putUntilAcknowledged(Node node, String key, int paddingBytes) {
    Await.slowly(node + " stores " + key, () -> put(node, key, paddingBytes));
  }

  private boolean put(Node node, String key, int paddingBytes) {
    ByteString value = load.history().freshValue(CLIENT);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(paddingBytes == 0 ? value : Padding.add(value, paddingBytes))
            .build();
    return load.history().put(CLIENT, node, put, 10_000) != null;
  }
}
