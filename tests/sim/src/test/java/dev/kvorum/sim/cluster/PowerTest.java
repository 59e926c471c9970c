package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.state.request.Request;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// One member, and the power that fails it: the stories behind what seeds have found.
class PowerTest {
  /// A first start must make the names of the directories durable that it creates.
  @Test
  void theFirstAcknowledgedWriteOutlivesAPowerFailureThatLeavesNothingUnsynced() {
    Stage stage = new Stage(1, Scenario.draw(new SplittableRandom(1), 1));
    Node node = stage.cluster.nodes().getFirst();
    stage.cluster.startAll();
    stage.ask(node, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    node.losePower(Survival.NOTHING);
    node.start();
    assertThat(stage.ask(node, KvClient.everything()))
        .isInstanceOfSatisfying(
            Answer.Ranged.class, all -> assertThat(all.kvs()).extracting(kv -> kv.value().toUtf8()).containsExactly("v"));
  }
}
