package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class StalledRaftLoopTest {
  @Test
  void aProposalThatTimesOutBeforeItsTurnIsNotWrittenAndTakesNoRoomInTheWindow() {
    Stage stage = new Stage(1, Scenarios.quiet(1, false, 1000, 1000));
    Node node = stage.cluster.nodes().getFirst();
    stage.cluster.heal(List.of());
    stage.cluster.startAll();
    assertThat(stage.within(30 * SECOND, node::isReady)).isTrue();
    stage.pass(SECOND);
    Member member = Objects.requireNonNull(node.member());
    List<String> results = new ArrayList<>();

    Objects.requireNonNull(node.host()).starve("raft", 10 * SECOND);
    member.kv().put(
        Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")),
        Caller.LOCAL,
        Reply.of(response -> results.add("OK"), error -> results.add(error.text())));
    stage.pass(12 * SECOND);

    assertThat(results).containsExactly("context deadline exceeded");
    assertThat(member.fairness().loads()).allMatch(load -> load.entered() == 0);
    assertThat(member.currentRevision()).isEqualTo(1);
  }
}
