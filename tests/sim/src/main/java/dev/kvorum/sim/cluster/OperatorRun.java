package dev.kvorum.sim.cluster;

import com.google.protobuf.ByteString;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.env.Digests;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.member.Member;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.client.WatchClient;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.simdisk.Survival;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A run of its own: one or two operators use `etcdctl cluster` on voters and read replicas, among crashes and cuts.
///
/// First come switchovers, under all judges of a single history. Then come recoveries and restores, under the
/// [SuccessorJudge]. After each command all machines return, and must form one cluster with the planned roles.
public final class OperatorRun {
  private static final String PROGRESS_JUDGE = "one cluster after a command";
  private static final long SECOND = 1_000_000_000L;
  private static final long CALM_NANOS = 300 * SECOND;
  /// A switchover removes members that have sound data, and promotes replicas.
  private static final Set<String> NOT_IN_A_SWITCHOVER =
      Set.of("no false alarm", "one at a time", "a replica never votes");
  private static final Set<String> OF_SEVERAL_HISTORIES =
      Set.of(
          PROGRESS_JUDGE, SuccessorJudge.ONE_SUCCESSOR_JUDGE, SuccessorJudge.DATA_JUDGE, "starts", "stops", "runs",
          "nothing throws");

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final SuccessorJudge judge;
  private final boolean hasBackup;
  /// Those that no supervisor starts.
  private final Set<Node> lost = new HashSet<>();
  /// Those that the operators reach only from the other side.
  private final List<Node> cutOff = new ArrayList<>();
  private final Map<Node, HealingEvent> lastSteps = new HashMap<>();
  private boolean hasFaults;
  private int operators;

  /// @param cluster of [Scenario#withCommands]
  public OperatorRun(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.judge = new SuccessorJudge(cluster);
    this.hasBackup = random.nextBoolean();
  }

  /// Plays the run, and ends the cluster.
  ///
  /// @param history judges what the clients of the switchovers remember
  public void play(Consumer<Memory> history) {
    cluster.count("run: operator");
    begin();
    Memory memory = switchovers();
    if (cluster.finding() == null) {
      history.accept(memory);
    }
    cluster.judgeOnly(OF_SEVERAL_HISTORIES);
    scheduler.spawn(null, "writer", new OnceWriter(cluster, random.split(), cluster.nodes(), judge::acknowledged));
    for (int i = 0; i < 2 && !isOver(); i++) {
      pass(random.nextLong(3 * SECOND));
      if (random.nextInt(3) == 0) {
        restore();
      } else {
        recover(i == 0);
      }
    }
    if (!isOver() && random.nextInt(3) == 0) {
      cluster.powerFails(cluster.nodes());
      calm("the roles do not outlast a restart", null);
    }
    cluster.end();
  }

  private boolean isOver() {
    return cluster.finding() != null || judge.hasUnrelatedClusters();
  }

  private void begin() {
    cluster.useAnonymousClients();
    cluster.judgeExcept(NOT_IN_A_SWITCHOVER);
    cluster.onUp(judge::started);
    cluster.onHealingStep(lastSteps::put);
    cluster.onHealingStep((node, event) -> strikeSometimes(node, event.step() == HealingStep.WAITING ? 0 : 4));
    cluster.onStarting(node -> strikeSometimes(node, 3));
    if (hasBackup) {
      MemoryStore store = new MemoryStore();
      BackupOptions options =
          new BackupOptions(SECOND / 4 << random.nextInt(3), 60 * SECOND, 900 * SECOND, 0, 9, 1 << 20);
      cluster.backUpTo(node -> new BackupTarget("simulated", store, BackupKeys.NONE, options, random.split()));
    }
    int limit = cluster.nodes().size() + 4;
    cluster.allowLearners(limit);
    for (int replicas = 1 + random.nextInt(3); replicas > 0; replicas--) {
      cluster.addReadReplica(limit);
    }
    calm("no cluster is founded", null);
  }

  // ---- The commands ----

  private Memory switchovers() {
    Memory memory = new Memory();
    Requests requests = new Requests(random.split(), cluster.scenario().keys(), 40);
    List<KvClient> clients = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      clients.add(new KvClient(cluster, random.split(), memory, requests, i));
      clients.getLast().begin(60, 15 * SECOND);
    }
    WatchClient watcher = new WatchClient(cluster, random.split(), memory, 0, cluster.scenario().keys());
    watcher.begin();
    for (int i = random.nextInt(3); i > 0 && cluster.finding() == null; i--) {
      List<Node> voters = voters();
      ClusterCommand command = ClusterCommand.newBuilder().setKind(Kind.SWITCHOVER).build();
      boolean isNew =
          cluster.nodes().stream().map(Node::lineage).allMatch(last -> last.getIsReported() || last.getPlanId() == 0);
      boolean isAlone = operate(() -> command, new byte[0]);
      calm("a switchover does not end", isAlone ? command : null);
      if (isNew && isAlone && !Collections.disjoint(voters, voters()) && cluster.finding() == null) {
        cluster.found(PROGRESS_JUDGE, "the same command, repeated, has not exchanged the roles once:" + describe());
      }
    }
    await("the clients do not end", () -> clients.stream().allMatch(KvClient::isDone));
    watcher.end();
    pass(SECOND); // the last read must come after the last event
    spawnOperator(() -> clients.getFirst().insist(KvClient.everything(), any(cluster.nodes()), CALM_NANOS));
    await("the last read does not end", () -> operators == 0);
    return memory;
  }

  private void restore() {
    ClusterCommand.Builder command = ClusterCommand.newBuilder().setKind(Kind.RESTORE);
    List<SuccessorJudge.Write> moments = judge.writes();
    byte[] snapshot = judge.saveSnapshot(any(cluster.nodes()));
    if (hasBackup && !moments.isEmpty() && random.nextInt(3) > 0) {
      command.setRevision(any(moments).revision());
    } else if (snapshot != null) {
      command.setSnapshotBytes(snapshot.length)
          .setSnapshotSha256(ByteString.copyFrom(Digests.sha256().digest(snapshot)));
    } else {
      return;
    }
    pass(2 * SECOND);
    operate(command::build, snapshot == null ? new byte[0] : snapshot);
    calm("the cluster does not settle after a restore", null);
  }

  /// A majority of the voters is down, cut off or wiped. Some survivors have missed the last writes.
  private void recover(boolean mayWipe) {
    List<Node> gone = new ArrayList<>(voters());
    Collections.shuffle(gone, random);
    gone.subList(random.nextInt(gone.size() / 2 + 1, gone.size() + 1), gone.size()).clear();
    for (int i = random.nextInt(3); i > 0; i--) {
      cluster.isolate(any(cluster.nodes()));
      pass(random.nextLong(SECOND << random.nextInt(2)));
    }
    int kind = random.nextInt(mayWipe ? 4 : 3);
    cluster.count("fault: majority " + List.of("down", "down after a power failure", "cut off", "wiped").get(kind));
    switch (kind) {
      case 2 -> cutOff.addAll(gone);
      case 3 -> gone.forEach(node -> new Volume(cluster, node).wipe());
      default -> {
        lost.addAll(gone);
        if (kind == 1) {
          losePowerAfterAWrite();
        }
        gone.forEach(Node::kill);
      }
    }
    mendCuts();
    ClusterCommand command = ClusterCommand.newBuilder().setKind(Kind.RECOVER).build();
    operate(() -> command.toBuilder().setIgnoresBackup(random.nextInt(4) == 0).build(), new byte[0]);
    calm("the cluster does not settle after a recovery", kind == 3 ? command : null);
  }

  /// The survivors then hold an acknowledged write, but have not synced that it is committed.
  private void losePowerAfterAWrite() {
    int before = judge.writes().size();
    scheduler.runUntil(() -> judge.writes().size() > before, scheduler.now() + 2 * SECOND);
    cluster.nodes().forEach(node -> node.losePower(Survival.NOTHING));
  }

  /// Runs one or two operators among faults.
  ///
  /// @return whether there was one, who has not seen the end of the command
  private boolean operate(Supplier<ClusterCommand> commands, byte[] snapshot) {
    hasFaults = random.nextInt(5) > 0;
    cluster.network().weather(hasFaults ? cluster.scenario().weather() : Weather.FAIR);
    int count = 1 + random.nextInt(2);
    long endNanos = scheduler.now() + (8 + random.nextLong(30)) * SECOND;
    List<Boolean> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      spawnOperator(() -> results.add(insist(commands.get(), snapshot, () -> scheduler.now() >= endNanos)));
    }
    while (operators > 0 && !isOver()) {
      if (hasFaults) {
        injectFault();
      }
      cluster.nodes().stream()
          .filter(node -> !lost.contains(node))
          .forEach(node -> node.startAfter(random.nextLong(SECOND)));
      pass(random.nextLong(SECOND << random.nextInt(3)));
    }
    return results.equals(List.of(false));
  }

  private void spawnOperator(Runnable work) {
    operators++;
    scheduler.spawn(
        null, "operator",
        () -> {
          work.run();
          operators--;
        });
  }

  /// Repeats the command after each failure and interruption, and follows the advice about a lost founder.
  ///
  /// @return whether the operator has seen its end
  private boolean insist(ClusterCommand first, byte[] snapshot, BooleanSupplier givesUp) {
    ClusterCommand command = first;
    while (!givesUp.getAsBoolean() && !isOver()) {
      List<Node> endpoints = new ArrayList<>(cluster.nodes());
      endpoints.removeAll(cutOff);
      Collections.shuffle(endpoints, random);
      endpoints.subList(1 + random.nextInt(endpoints.size()), endpoints.size()).clear();
      CommandClient client = new CommandClient(cluster, random.split(), endpoints, this::accept);
      CommandClient.Ending ending = client.run(command, snapshot, SECOND << random.nextInt(5));
      if (ending.isDone()) {
        cluster.count("end: " + command.getKind() + " is complete");
        return true;
      }
      boolean isFounderLost = ending.text().contains("--founder-lost") || (hasFaults && random.nextInt(4) == 0);
      command = first.getKind() == Kind.SWITCHOVER ? first : first.toBuilder().setIsFounderLost(isFounderLost).build();
      String timeline = ending.contradictingTimeline();
      if (timeline != null && random.nextBoolean()) {
        command = command.toBuilder().addIgnoredTimelines(timeline).build();
      }
      scheduler.sleep(random.nextLong(SECOND));
    }
    return false;
  }

  private boolean accept(CommandClient.Proposal proposal) {
    judge.planned(proposal.plan());
    return true;
  }

  // ---- Faults ----

  private void injectFault() {
    Node node = any(cluster.nodes());
    switch (random.nextInt(10)) {
      case 0 -> node.kill();
      case 1 -> node.losePower(Survival.RANDOM);
      case 2 -> cluster.isolate(node);
      case 3 -> cluster.network().cut(node.address(), any(cluster.nodes()).address());
      case 4 -> Optional.ofNullable(node.host()).ifPresent(host -> host.pause(random.nextLong(4 * SECOND)));
      case 5 -> cluster.network().partition(addresses(random), addresses(random));
      case 6 -> returnSometimes();
      default -> mendCuts();
    }
  }

  /// The machines that the operators take for lost return during the command.
  private void returnSometimes() {
    if (random.nextInt(3) == 0) {
      lost.clear();
      cutOff.clear();
    }
    mendCuts();
  }

  private List<Long> addresses(SplittableRandom by) {
    return cluster.nodes().stream().filter(node -> by.nextBoolean()).map(Node::address).toList();
  }

  private void mendCuts() {
    cluster.network().heal();
    cluster.network().partition(
        cutOff.stream().map(Node::address).toList(),
        cluster.nodes().stream().filter(node -> !cutOff.contains(node)).map(Node::address).toList());
  }

  /// Crashes the process after some more operations of its disk. Now and then the machine is lost.
  private void strikeSometimes(Node node, int oneIn) {
    if (!hasFaults || oneIn == 0 || random.nextInt(oneIn) > 0) {
      return;
    }
    Runnable crash =
        () -> {
          if (hasFaults) {
            cluster.count("fault: crash during a command");
            if (random.nextInt(6) == 0) {
              lost.add(node);
            }
            if (random.nextBoolean()) {
              node.disk().losePower();
            }
            node.kill();
          }
        };
    node.await(new Strike(Strike.Place.ANYTHING, random.nextInt(4 << random.nextInt(7)), crash));
  }

  // ---- After a command ----

  /// Ends the faults, and waits for one cluster.
  ///
  /// @param command that an operator repeats meanwhile, or null
  private void calm(String failure, @Nullable ClusterCommand command) {
    hasFaults = false;
    lost.clear();
    cutOff.clear();
    cluster.network().heal();
    cluster.network().weather(Weather.FAIR);
    if (command != null) {
      boolean mayBeNeedless = command.getKind() == Kind.RECOVER;
      spawnOperator(() -> insist(command, new byte[0], () -> mayBeNeedless && isSettled()));
    }
    await(failure, () -> operators == 0 && isSettled());
  }

  private void await(String failure, BooleanSupplier condition) {
    long deadline = scheduler.now() + CALM_NANOS;
    while (!isOver() && !condition.getAsBoolean()) {
      cluster.nodes().forEach(node -> node.startAfter(0));
      pass(SECOND / 2);
      if (scheduler.now() > deadline) {
        cluster.found(PROGRESS_JUDGE, failure + ":" + describe());
      }
    }
  }

  /// Whether all machines serve in one cluster, each in the role that the last command has given it.
  private boolean isSettled() {
    Node leader = cluster.leader();
    Member leading = leader == null ? null : leader.member();
    return leader != null && leading != null
        && leading.membership().members().size() == cluster.nodes().size()
        && cluster.nodes().stream().allMatch(node -> isInPlace(node, leading, leader.lineage()));
  }

  private static boolean isInPlace(Node node, Member leader, Lineage lineage) {
    Member member = node.member();
    return member != null
        && node.isReady()
        && member.clusterId() == leader.clusterId()
        && member.membership().members().equals(leader.membership().members())
        && node.lineage().getPlanId() == lineage.getPlanId()
        && !member.isPlainLearner()
        && member.isLearner() == Roles.isReplica(lineage, Node.urls(node.name()), node.isReadReplica());
  }

  private List<Node> voters() {
    return cluster.nodes().stream().filter(node -> node.configuration().voters().contains(node.id())).toList();
  }

  private String describe() {
    return cluster.nodes().stream()
        .map(node -> "\n    %s %x %s, ready %b, in %x with %d voters, last step %s".formatted(
            node.name(), node.id(), node.phase(), node.isReady(), node.lineage().getClusterId(),
            node.configuration().voters().size(), lastSteps.get(node)))
        .collect(Collectors.joining());
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void pass(long nanos) {
    scheduler.runUntil(() -> cluster.finding() != null, scheduler.now() + nanos);
  }
}
