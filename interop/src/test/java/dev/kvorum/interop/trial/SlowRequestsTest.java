package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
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
import dev.kvorum.testing.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Delays each phase of a put with a failpoint, and finds the delay in that phase.
@CiTier
class SlowRequestsTest {
  private static final long DELAY_MILLIS = 400;

  private final List<Integer> ports = Stream.generate(Ports::reserve).limit(3).toList();
  private Cluster cluster;
  private Node leader;
  private List<Node> followers;

  @BeforeEach
  void start(@TempDir Path directory) {
    List<String> flags = List.of("--unsafe-no-fsync", "--election-timeout=3000");
    cluster = new Cluster(directory, Conditions.NONE, flags, number -> Crashes.host(ports.get(number)));
    cluster.found(Collections.nCopies(3, Program.underTest()), node -> {});
    leader = cluster.leader();
    followers = cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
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

  private SlowRequest delayedPut(String name, List<Node> nodes, String failpoint) throws Exception {
    ByteString key = ByteString.copyFromUtf8(name);
    set(nodes, failpoint, "sleep(" + DELAY_MILLIS + ")");
    var _ = KVGrpc.newBlockingStub(leader.channel()).put(PutRequest.newBuilder().setKey(key).build());
    set(nodes, failpoint, "off");
    List<SlowRequest> found = new ArrayList<>();
    Await.until(
        "a follower lists the put",
        () -> found.addAll(top().getSlowestList().stream().filter(slow -> slow.getKey().equals(key)).toList()));
    return found.getFirst();
  }

  private TopResponse top() {
    return ActivityGrpc.newBlockingStub(followers.getFirst().channel()).top(TopRequest.getDefaultInstance());
  }

  private void set(List<Node> nodes, String failpoint, String action) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (Node node : nodes) {
        URI uri = URI.create("http://127.0.0.1:" + ports.get(cluster.nodes().indexOf(node)) + "/" + failpoint);
        HttpRequest request = HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.ofString(action)).build();
        assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(204);
      }
    }
  }
}
