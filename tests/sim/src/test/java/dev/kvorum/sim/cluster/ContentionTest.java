package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Writes wait in front of the log only for the sake of a quiet client.
class ContentionTest {
  private static final long MILLISECOND = SECOND / 1_000;
  private static final String FLOODER = "10.0.0.1:1";
  private static final String QUIET = "10.0.0.1:2";
  private static final int FLOOD = 2_000;

  private final Stage stage = new Stage(1, Scenarios.quiet(3, false, 100_000, 100_000));
  private final List<String> results = new ArrayList<>();
  private final List<Node> nodes = stage.cluster.nodes();
  private Node leader;
  private Node follower;

  @BeforeEach
  void start() {
    stage.cluster.heal(nodes);
    assertThat(stage.within(30 * SECOND, () -> nodes.stream().allMatch(Node::isReady))).isTrue();
    stage.pass(SECOND);
    leader = Objects.requireNonNull(stage.cluster.leader());
    follower = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  private void put(Node node, String remote, int bytes, Runnable then) {
    Request.Put put = Request.Put.of(Bytes.utf8("k"), Bytes.wrap(new byte[bytes]));
    Reply<Encoded> reply = Reply.of(_ -> results.add("OK"), why -> results.add(why.text()));
    memberOf(node).kv().put(put, new Caller(null, null, remote, Runnable::run), Reply.after(then, reply));
  }

  private void putForEver(Node node) {
    put(node, FLOODER, 1, () -> putForEver(node));
  }

  /// @return how many other writes were answered meanwhile
  private int putQuietly(Node node) {
    int before = results.size();
    List<Integer> after = new ArrayList<>();
    put(node, QUIET, 1, () -> after.add(results.size()));
    assertThat(stage.within(8 * SECOND, () -> !after.isEmpty())).isTrue();
    return after.getFirst() - before;
  }

  private void awaitResults(int count) {
    assertThat(stage.within(30 * SECOND, () -> results.size() >= count)).isTrue();
  }

  private long actions() {
    return nodes.stream()
        .flatMapToLong(node -> Stream.of(Protection.values()).mapToLong(memberOf(node).memory()::actions))
        .sum();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 1, 6000, 1", "1, 100, 1, 1000, 1", "1, 12, 3, 3000, 1", "1, 999, 3, 3000, 1", "20, 1, 1, 20, 150000"
  })
  void noProtectionActsOnBurstsOfSimilarFlows(int addresses, int connections, int members, int puts, int bytes) {
    nodes.forEach(node -> node.slowWork(20, 0));
    for (int burst = 1; burst <= 3; burst++) {
      for (int i = 0; i < puts; i++) {
        int connection = i * connections / puts;
        String remote = "10.0.0." + i % addresses + ":" + connection;
        put(members == 1 ? leader : nodes.get(connection % members), remote, bytes, () -> {});
      }
      awaitResults(burst * puts);
    }

    assertThat(results.stream().distinct()).containsExactly("OK");
    assertThat(actions()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void aQuietConnectionOvertakesAFloodOnceItHasWaitedBehindIt(boolean floodAtLeader, boolean quietAtLeader) {
    nodes.forEach(node -> node.slowWork(50, 0));
    for (int i = 0; i < FLOOD; i++) {
      putForEver(floodAtLeader ? leader : follower);
    }
    stage.pass(300 * MILLISECOND);
    assertThat(actions()).isZero();

    List<Integer> ahead = Stream.generate(() -> putQuietly(quietAtLeader ? leader : follower)).limit(10).toList();

    assertThat(actions()).isPositive();
    assertThat(ahead.subList(5, 10)).allMatch(count -> count < FLOOD / 4);
    assertThat(results.stream().distinct()).containsExactly("OK");
  }

  @ParameterizedTest
  @CsvSource({"0, 3", "1, 3", "2, 2"})
  void aQuietConnectionOvertakesFloodsAtSeveralMembers(int quietAt, int floodedMembers) {
    nodes.forEach(node -> node.slowWork(50, 0));
    for (int i = 0; i < FLOOD; i++) {
      putForEver(nodes.get(i % floodedMembers));
    }
    stage.pass(2 * SECOND);
    assertThat(actions()).isZero();

    putQuietly(nodes.get(quietAt));
    stage.pass(2 * SECOND);
    List<Integer> later = Stream.generate(() -> putQuietly(nodes.get(quietAt))).limit(5).toList();

    assertThat(actions()).isPositive();
    assertThat(later).allMatch(count -> count < FLOOD / 2); // each flooded member keeps a window in the log
    assertThat(results.stream().distinct()).containsExactly("OK");
  }

  private void raiseContention() {
    for (int i = 0; i < FLOOD; i++) {
      put(leader, FLOODER, 1, () -> {});
    }
    putQuietly(leader);
    awaitResults(FLOOD + 1);
    results.clear();
  }

  @Test
  void theWindowOpensWhenTheQuietClientHasGone() {
    leader.slowWork(50, 0);
    raiseContention();
    stage.pass(8 * SECOND);

    for (int i = 0; i < FLOOD; i++) {
      put(leader, FLOODER, 1, () -> {});
    }
    awaitResults(FLOOD);

    assertThat(actions()).isZero();
  }

  @Test
  void aFloodThatHasMadeWayForTooLongIsRefusedAndNoWriteHasAnUnknownOutcome() {
    leader.slowWork(2_000, 0);
    raiseContention();
    long revision = memberOf(leader).currentRevision();

    for (int i = 0; i < 5_000; i++) {
      put(leader, FLOODER, 1, () -> {});
    }
    awaitResults(5_000);

    assertThat(results).containsOnly("OK", "etcdserver: too many requests");
    assertThat(results).filteredOn("OK"::equals).hasSize((int) (memberOf(leader).currentRevision() - revision));
  }

  @ParameterizedTest
  @CsvSource({"30", "600", "1200"})
  void aFloodIsServedInTimeIfTheDisksBecomeSlowDuringContention(long syncMillis) {
    leader.slowWork(50, 0);
    raiseContention();
    nodes.forEach(node -> node.slowSyncs(syncMillis * MILLISECOND));

    for (int i = 0; i < 10_000; i++) {
      put(leader, FLOODER, 1, () -> {});
    }
    awaitResults(10_000);

    assertThat(results.stream().distinct()).containsExactly("OK");
  }
}
