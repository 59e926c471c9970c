package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loops;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeEnvironment;
import dev.kvorum.node.NodeSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuarantineTest {
  private static final String REFUSED = "close UNAVAILABLE etcdserver: the data of this member is damaged";

  private static List<String> call(Node node, String method, boolean hasRequest) {
    ScriptedCall call = new ScriptedCall();
    call.method = method;
    CallListener listener = node.calls().start(call);
    if (hasRequest) {
      listener.onMessage(new byte[0]);
      listener.onHalfClose();
    }
    return call.events;
  }

  @Test
  void damageChangesTheHealthAndEndsPresentAndLaterStreams(@TempDir Path directory) throws Exception {
    Loops loops = new ThreadLoops(1);
    NodeEnvironment environment =
        new NodeEnvironment(
            RealWorld.create(Disks.ofThisMachine(), loops, Failpoints.NONE), new MemoryBudget(1 << 20), loops.workers(),
            new EtcdMetrics(), new NoLinks(), CallTracer.NONE, (_, _) -> {});
    MemberConfig member = MemberConfig.of("m", directory);
    try (Node node = Node.start(NodeSettings.of(member), environment, FirstStart.founding(member))) {
      node.whenReady().get(30, TimeUnit.SECONDS);
      List<String> health = call(node, "grpc.health.v1.Health/Watch", true);
      List<String> renewals = call(node, "etcdserverpb.Lease/LeaseKeepAlive", false);

      node.member().damage().found("a page");

      assertThat(health).containsExactly("message 2", "message 2");
      assertThat(renewals).containsExactly("drain connection", REFUSED);
      assertThat(call(node, "etcdserverpb.Watch/Watch", false)).containsExactly(REFUSED);
      assertThat(node.metricsPage())
          .asString(StandardCharsets.UTF_8)
          .contains("kvorum_member_not_serving{cause=\"damaged\"} 1\n")
          .contains("kvorum_streams_sent_away_total{cause=\"damaged\"} 1\n");
    }
  }
}
