package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A follower is killed, misses writes, and starts again, with `--snapshot-count=10 --snapshot-catchup-entries=10`.
class RestartedMemberTest {
  private final Stage stage = new Stage(1, Scenarios.quiet(3, false, 10, 10));
  private final Cluster cluster = stage.cluster;
  private final List<Node> installedDatabase = new ArrayList<>();
  private Node leader;
  private Node follower;

  @BeforeEach
  void start() {
    cluster.heal(List.of());
    cluster.startAll();
    assertThat(stage.within(30 * SECOND, () -> cluster.nodes().stream().allMatch(Node::isReady))).isTrue();
    leader = cluster.nodes().stream().filter(Stage::leads).findFirst().orElseThrow();
    follower = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    cluster.onCatchingUp(installedDatabase::add);
  }

  private void missWrites(int count) {
    follower.kill();
    for (int i = 0; i < count; i++) {
      stage.ask(leader, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v" + i)));
    }
  }

  @Test
  void aMemberThatMissedThirtyWritesIsSentADatabase() {
    missWrites(30);

    follower.start();

    assertThat(stage.within(20 * SECOND, follower::isReady)).isTrue();
    assertThat(installedDatabase).containsExactly(follower);
  }

  @Test
  void onlySoonAfterADatabaseDoMissedWritesComeFromTheWal() {
    missWritesAndReturn();
    missWritesAndReturn();
    assertThat(installedDatabase).hasSize(1);

    stage.pass(40 * SECOND);
    missWritesAndReturn();

    assertThat(installedDatabase).hasSize(2);
  }

  private void missWritesAndReturn() {
    missWrites(120);
    follower.start();
    assertThat(stage.within(20 * SECOND, follower::isReady)).isTrue();
  }

  @Test
  void aDatabaseThatVanishesWithoutAReportIsSentAgain() {
    missWrites(120);
    cluster.network().silenceNextDatabase(follower.id());

    follower.start();

    assertThat(stage.within(25 * SECOND, follower::isReady)).isFalse();
    assertThat(stage.within(15 * SECOND, follower::isReady)).isTrue();
  }

  /// A proposal from before the database is lost, as here, or covered by the database. The member applies neither.
  @Test
  void aMemberPublishesItselfAgainAsSoonAsItHasInstalledADatabase() {
    missWrites(120);
    cluster.network().cut(follower.id(), leader.id());
    follower.start();
    stage.pass(SECOND);

    cluster.network().heal();

    assertThat(stage.within(2 * SECOND, follower::isReady)).isTrue();
    assertThat(installedDatabase).containsExactly(follower);
  }
}
