package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Digests;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// Three members with `--self-heal` and `--cluster-commands`, a supervisor, and an operator.
final class CommandStage {
  static final HealingOptions OPTIONS = HealingOptions.DEFAULT.withSelfHeal().withCommands();
  static final ClusterCommand RECOVER = ClusterCommand.newBuilder().setKind(Kind.RECOVER).build();

  final Stage stage;
  final Cluster cluster;
  final List<Node> nodes;
  /// Those that the supervisor does not start.
  final Set<Node> down = new HashSet<>();

  CommandStage(long seed) {
    stage = new Stage(seed, Scenarios.quiet(3, false, 1_000, 100, OPTIONS));
    cluster = stage.cluster;
    nodes = List.copyOf(cluster.nodes());
    cluster.useAnonymousClients();
    cluster.judgeOnly(Set.of("starts", "stops", "runs", "nothing throws"));
  }

  void await(String what, BooleanSupplier condition) {
    for (int second = 0; second < 300 && !condition.getAsBoolean(); second++) {
      nodes.stream().filter(node -> !down.contains(node)).forEach(node -> node.startAfter(0));
      stage.within(SECOND, condition);
    }
    assertThat(cluster.finding()).isNull();
    assertThat(condition.getAsBoolean()).as(what).isTrue();
  }

  void pass(long nanos) {
    long end = stage.scheduler.now() + nanos;
    await("time passes", () -> stage.scheduler.now() >= end);
  }

  /// Waits until these machines are the only members of one cluster, and vote.
  void awaitVoters(List<Node> voters) {
    await(
        "one cluster of " + voters.stream().map(Node::name).toList(),
        () -> voters.stream().allMatch(node -> isVoterAmong(node, voters)) && voters.stream().anyMatch(Stage::leads));
  }

  private static boolean isVoterAmong(Node node, List<Node> voters) {
    Set<Long> ids = voters.stream().map(Node::id).collect(Collectors.toSet());
    return node.isReady() && Set.copyOf(node.configuration().voters()).equals(ids) && ids.size() == voters.size();
  }

  void shutDown(List<Node> machines) {
    down.addAll(machines);
    machines.forEach(Node::kill);
  }

  void put(Node node, String key) {
    assertThat(stage.ask(node, Request.Put.of(Bytes.utf8(key), Bytes.EMPTY))).isInstanceOf(Answer.Put.class);
  }

  List<String> keysAt(Node node) {
    Answer.Ranged all = (Answer.Ranged) stage.ask(node, KvClient.everything());
    return all.kvs().stream().map(kv -> kv.key().toUtf8()).toList();
  }

  /// A database with all that `node` has applied.
  byte[] snapshot(Node node) {
    pass(SECOND);
    return Objects.requireNonNull(new SuccessorJudge(cluster).saveSnapshot(node));
  }

  static ClusterCommand.Builder restoreOf(byte[] snapshot) {
    return ClusterCommand.newBuilder()
        .setKind(Kind.RESTORE)
        .setSnapshotBytes(snapshot.length)
        .setSnapshotSha256(ByteString.copyFrom(Digests.sha256().digest(snapshot)));
  }

  /// Repeats the command until it is complete.
  CommandClient.Ending carryOut(ClusterCommand command, byte[] snapshot, List<Node> endpoints) {
    AtomicReference<CommandClient.Ending> end = begin(command, snapshot, endpoints);
    await("the command ends", () -> end.get() != null);
    return Objects.requireNonNull(end.get());
  }

  /// Like [#carryOut], but does not wait.
  AtomicReference<CommandClient.Ending> begin(ClusterCommand command, byte[] snapshot, List<Node> endpoints) {
    AtomicReference<CommandClient.Ending> end = new AtomicReference<>();
    CommandClient client = new CommandClient(cluster, stage.random.split(), endpoints, proposal -> true);
    stage.scheduler.spawn(
        null, "operator",
        () -> {
          CommandClient.Ending ending = client.run(command, snapshot, 60 * SECOND);
          while (!ending.isDone()) {
            stage.scheduler.sleep(SECOND);
            ending = client.run(command, snapshot, 60 * SECOND);
          }
          end.set(ending);
        });
    return end;
  }

  CommandClient.Ending recover(Node survivor) {
    return carryOut(RECOVER, new byte[0], List.of(survivor));
  }

  CommandClient.Ending restore(byte[] snapshot, List<Node> endpoints) {
    return carryOut(restoreOf(snapshot).build(), snapshot, endpoints);
  }
}
