package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReadReplicaFlagsTest {
  private static final String VOTERS = "a=http://a:2380,b=http://b:2380";
  private static final String REPLICA = "--read-replica & --name=r & --initial-cluster=" + VOTERS;
  private static final String LISTED = REPLICA + ",r=http://localhost:2380";

  @TempDir Path directory;

  private StartRequest read(String typed) throws IOException {
    return new TypedInput(List.of(typed.split(" & ", -1))).read(directory);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        REPLICA,
        REPLICA + " & --self-heal & --initial-cluster-state=auto",
        LISTED + " & --initial-cluster-state=existing",
        "ETCD_READ_REPLICA=true & ETCD_INITIAL_CLUSTER=" + VOTERS,
        "file:read-replica: true\\ninitial-cluster: " + VOTERS
      })
  void theFlagIncludesSelfHealing(String typed) throws IOException {
    ServerConfig.Healing healing = ((StartRequest.Serve) read(typed)).config().healing();

    assertThat(List.of(healing.readReplica(), healing.selfHeal(), healing.autoJoin())).containsOnly(true);
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '|',
      value = {
        REPLICA + " & --force-new-cluster | --read-replica contradicts --force-new-cluster",
        REPLICA + " & --backup-url=file:///b & --backup-auto-restore | contradicts --backup-auto-restore",
        REPLICA + " & ETCD_SELF_HEAL=false | contradicts ETCD_SELF_HEAL",
        REPLICA + " & --leader-priority=1 | contradicts --leader-priority",
        REPLICA + " & --max-learners=0 | contradicts --max-learners",
        REPLICA + " & --self-heal-defrag-percent=0 | must be from 1 to 100",
        "--read-replica & --discovery-srv=example.com | contradicts --discovery-srv",
        "--read-replica | needs a cluster to join",
        "--read-replica & --name=r & --initial-cluster-state=existing | needs a cluster to join",
        LISTED + " | lists this member as a founder",
        LISTED + " & --initial-cluster-state=auto | lists this member as a founder",
        REPLICA + ",r=http://elsewhere:2380 & --initial-cluster-state=existing | need this member in --initial-cluster"
      })
  void contradictoryFlagsStopTheStartWithTheCause(String typed, String cause) throws IOException {
    assertThat(read(typed)).isNotInstanceOf(StartRequest.Serve.class).asString().contains(cause);
  }
}
