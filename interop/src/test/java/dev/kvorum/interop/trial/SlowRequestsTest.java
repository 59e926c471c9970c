package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.ActivityGrpc;
import dev.kvorum.api.inspectpb.SlowRequest;
import dev.kvorum.api.inspectpb.TopRequest;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.env.GoDuration;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Delays each phase of a put with a failpoint, and finds the delay in that phase.
@CiTier
class SlowRequestsTest {
  private static final long DELAY_MILLIS = 400;

  private Cluster cluster;
  private Node leader;
  private List<Node> followers;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new Cluster(directory, Conditions.NONE, "--unsafe-no-fsync", "--election-timeout=3000");
    cluster.found(Collections.nCopies(3, Program.underTest()), Node::enableFailpoints);
    leader = cluster.leader();
    followers = cluster.allExcept(leader);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void anyMemberAndTheLogTellWhereTheTimeWent() throws Exception {
    long half = TimeUnit.MILLISECONDS.toNanos(DELAY_MILLIS / 2);

    assertThat(delayedPut("a", List.of(leader), "raftBeforeSave").getLogNanos()).isGreaterThan(half);
    assertThat(delayedPut("b", List.of(leader), "beforeApplyOneEntryNormal").getApplyNanos()).isGreaterThan(half);
    SlowRequest last = delayedPut("c", followers, "raftBeforeSave");
    assertThat(last.getReplicationNanos()).isGreaterThan(half);
    assertThat(last.getMemberId()).isEqualTo(leader.id());

    String step = "'replication'  (duration: " + GoDuration.format(last.getReplicationNanos()) + ")";
    Await.until("the log has the same time", () -> leader.logged(step) == 1);
    assertThat(Files.readAllLines(leader.log()))
        .filteredOn(line -> line.contains(step))
        .singleElement()
        .asString()
        .contains("\"msg\":\"trace\"", "\"operation\":\"put\",\"detail\":\"{key:c; req_size:3;", "\"step_count\":4");

    leader.pause();
    assertThat(top().getMissingMemberIdsList()).contains(leader.id());
  }

  private SlowRequest delayedPut(String name, List<Node> nodes, String failpoint) {
    ByteString key = ByteString.copyFromUtf8(name);
    set(nodes, failpoint, "sleep(" + DELAY_MILLIS + ")");
    leader.put(name, 0);
    set(nodes, failpoint, "off");
    return Await.value(
        "a follower lists the put",
        () -> top().getSlowestList().stream().filter(slow -> slow.getKey().equals(key)).findFirst().orElse(null));
  }

  private TopResponse top() {
    return ActivityGrpc.newBlockingStub(followers.getFirst().channel()).top(TopRequest.getDefaultInstance());
  }

  private static void set(List<Node> nodes, String failpoint, String action) {
    nodes.forEach(node -> assertThat(node.setFailpoint(failpoint, action).status()).isEqualTo(204));
  }
}
