package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.inspectpb.KeyspaceGrpc;
import dev.kvorum.api.inspectpb.RevisionTime;
import dev.kvorum.api.inspectpb.TimesRequest;
import dev.kvorum.client.Etcd;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The times that real members show for their revisions, compared with the times of the puts.
class RevisionTimesTest {
  private static final long PRECISION_MILLIS = 2_000;

  @TempDir Path directory;
  private final List<Write> writes = new ArrayList<>();

  private record Write(long revision, long sentMillis, long answeredMillis) {}

  @Test
  @CiTier
  void timesAreRightThroughAPauseASnapshotAChangeOfLeaderAndRestarts() {
    String[] flags = {"--snapshot-count=5", "--snapshot-catchup-entries=5"};
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, Program.underTest()), flags)) {
      Node leader = cluster.leader();
      Node follower = cluster.follower();
      follower.pause();
      writeFor(leader, 3_000);
      follower.resume();
      awaitPrecise(follower, writes.get(writes.size() / 2));

      follower.kill();
      writeFor(leader, 3_000);
      follower.serve().awaitOutput(Node.SNAPSHOT_APPLIED);
      awaitPrecise(follower, writes.getLast());

      leader.kill();
      writeFor(cluster.leader(), 1_500);
      cluster.up().forEach(Node::stop);
      cluster.nodes().forEach(Node::start);
      cluster.nodes().forEach(Node::awaitReady);
      for (Node node : cluster.nodes()) {
        awaitPrecise(node, writes.get(writes.size() / 2));
        assertThat(countPrecise(node)).as("precise times on %s", node).isGreaterThan(writes.size() / 2);
      }
    }
  }

  @Test
  @CiTier
  void aDamagedFileIsIgnoredAndTheRevisionsOfEtcdHaveNoTime() throws IOException {
    try (Node node = Node.alone(RealPrograms.etcd(), directory)) {
      node.serve().put("of-etcd", 1);
      node.restartAs(Program.underTest());
      assertThat(timeOf(node, 2)).isEmpty();
      writeFor(node, 0);
      assertThat(countPrecise(node)).isOne();
      Path file = node.data().resolve("member/revision-times");
      Await.until("the file", () -> Files.exists(file));
      node.restartAs(RealPrograms.etcd());
      node.put("of-etcd", 1);

      Files.writeString(file, "something else");
      node.restartAs(Program.underTest());
      node.awaitOutput("ignored damaged times of revisions");
      assertThat(timeOf(node, 3)).isEmpty();
    }
  }

  @Test
  @LongTier
  void theLastReleaseOpensTheDirectoryAndTheTimesRemain() {
    try (Node node = Node.alone(Program.underTest(), directory)) {
      writeFor(node.serve(), 0);
      Await.until("the file", () -> Files.exists(node.data().resolve("member/revision-times")));
      node.restartAs(RealPrograms.lastRelease());
      writeFor(node, 2_500);
      node.restartAs(Program.underTest());
      assertThat(countPrecise(node)).isOne();
    }
  }

  /// Writes at least once, and so long that a member which misses it cannot guess the times.
  private void writeFor(Node node, long millis) {
    try (Etcd etcd = Etcd.connect(node.clientUrl())) {
      long end = System.currentTimeMillis() + millis;
      Await.slowly(
          "the end of the writes",
          () -> {
            long sent = System.currentTimeMillis();
            writes.add(new Write(etcd.keys().put("key", "").revision(), sent, System.currentTimeMillis()));
            return sent >= end;
          });
    }
  }

  private static Optional<RevisionTime> timeOf(Node node, long revision) {
    TimesRequest request = TimesRequest.newBuilder().addRevisions(revision).build();
    return KeyspaceGrpc.newBlockingStub(node.channel()).times(request).getTimesList().stream().findFirst();
  }

  /// Also fails for a wrong time.
  private static boolean isPrecise(Node node, Write write) {
    RevisionTime time = timeOf(node, write.revision()).orElse(null);
    if (time == null) {
      return false;
    }
    boolean isPrecise = time.getEarliestMillis() == time.getLatestMillis();
    long slack = isPrecise ? PRECISION_MILLIS : 2; // the member rounds two clocks to milliseconds
    assertThat(time.getEarliestMillis()).as("%s on %s", write, node).isLessThan(write.answeredMillis() + slack);
    assertThat(time.getLatestMillis()).as("%s on %s", write, node).isGreaterThan(write.sentMillis() - slack);
    return isPrecise;
  }

  private long countPrecise(Node node) {
    return writes.stream().filter(write -> isPrecise(node, write)).count();
  }

  /// Meanwhile, no time of any write may be wrong.
  private void awaitPrecise(Node node, Write write) {
    Await.slowly("a precise time on " + node, () -> countPrecise(node) > 0 && isPrecise(node, write));
  }
}
