package dev.kvorum.sim.cluster;

import com.google.protobuf.ByteString;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.backup.start.StoreReader;
import dev.kvorum.env.Digests;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.client.MemberOperator;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.simdisk.SimDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A run of its own: a careless operator uses `etcdctl cluster`.
///
/// The machines differ in their flags, tokens and backup settings. Some miss commands, are removed, or return much
/// later. The commands come in any order, their endpoints can include another cluster, and the operator follows any
/// advice that overrules a refusal. The [CarelessJudge] has the rules.
public final class CarelessRun {
  private static final long SECOND = 1_000_000_000L;
  private static final Set<String> JUDGES =
      Set.of(
          CarelessJudge.ONE_CLUSTER_JUDGE, CarelessJudge.REVISION_JUDGE, CarelessJudge.LOSS_JUDGE,
          CarelessJudge.TARGET_JUDGE, SuccessorJudge.DATA_JUDGE, "starts", "stops", "runs", "nothing throws");

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final SuccessorJudge successors;
  private final CarelessJudge judge;
  private final List<Node> machines;
  /// The only member of another cluster.
  private final Node stranger;
  private final Set<Node> withBackup = new HashSet<>();
  /// Those that no supervisor starts.
  private final Set<Node> down = new HashSet<>();
  private final Set<Node> cutOff = new HashSet<>();
  private final List<byte[]> snapshots = new ArrayList<>();

  /// @param cluster of [Scenario#withCommands]
  public CarelessRun(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    int limit = cluster.nodes().size() + 4;
    cluster.allowLearners(limit);
    for (int replicas = random.nextInt(3); replicas > 0; replicas--) {
      cluster.addReadReplica(limit);
    }
    this.machines = List.copyOf(cluster.nodes());
    this.stranger = cluster.addMachines(1).getFirst();
    stranger.configure(flags -> flags.withInitial(Map.of(stranger.name(), Node.urls(stranger.name()))));
    this.successors = new SuccessorJudge(cluster);
    this.judge = new CarelessJudge(cluster, successors, useBackup(), withBackup::contains);
  }

  /// @return the judge's access to the store
  private BackupAccess useBackup() {
    MemoryStore store = new MemoryStore();
    BackupOptions options = new BackupOptions(SECOND / 2, 10 * SECOND, 900 * SECOND, 0, 9, 1 << 20);
    Supplier<BackupTarget> targets =
        () -> new BackupTarget("simulated", store, BackupKeys.NONE, options, random.split());
    int percent = List.of(0, 70, 100, 100).get(random.nextInt(4));
    machines.stream().filter(node -> random.nextInt(100) < percent).forEach(withBackup::add);
    cluster.backUpTo(node -> withBackup.contains(node) ? targets.get() : null);
    return new StoreReader(new SimDisk(), stranger.config(), targets.get(), Runnable::run);
  }

  /// Plays the run, and ends the cluster.
  public void play() {
    cluster.count("run: careless operator");
    cluster.useAnonymousClients();
    cluster.judgeOnly(JUDGES);
    cluster.network().weather(Weather.FAIR);
    cluster.onUp(
        (node, member) -> {
          if (node != stranger) {
            judge.started(node, member);
          }
        });
    scheduler.spawn(null, "writer", new OnceWriter(cluster, random.split(), machines, judge::acknowledged));
    passUntil(() -> machines.stream().allMatch(Node::isReady), 120 * SECOND);
    pass(3 * SECOND);
    for (int round = 2 + random.nextInt(3); round > 0 && cluster.finding() == null; round--) {
      Stream.ofNullable(successors.saveSnapshot(any(machines))).forEach(snapshots::add);
      if (random.nextInt(3) == 0) {
        changeOneMachine();
      }
      chooseAbsentMachines();
      pass(random.nextLong(3 * SECOND, 8 * SECOND));
      onStrand(this::command);
      pass(random.nextLong(5 * SECOND));
    }
    returnAll();
    cluster.end();
  }

  // ---- The machines ----

  private void changeOneMachine() {
    Node node = any(machines);
    boolean hasData = node.isReady() && node.configuration().voters().contains(node.id());
    switch (random.nextInt(5)) {
      case 0 -> node.configureHealing(HealingOptions.DEFAULT.withSelfHeal());
      case 1 -> {
        if (hasData && !node.isReadReplica()) {
          node.configureHealing(HealingOptions.DEFAULT);
        }
      }
      case 2 -> node.configure(flags -> flags.withToken("another token"));
      case 3 -> onStrand(() -> new MemberOperator(cluster, random.split()).remove(node.id()));
      default -> machines.forEach(this::mendFlags);
    }
    cluster.count("fault: careless change of a machine");
    node.kill();
  }

  private static boolean hasWrongFlags(Node node) {
    return !node.config().healing().allowsCommands() || !node.config().cluster().token().equals(Cluster.TOKEN);
  }

  private void mendFlags(Node node) {
    if (hasWrongFlags(node)) {
      node.configureHealing(HealingOptions.DEFAULT.withSelfHeal().withCommands());
      node.configure(flags -> flags.withToken(Cluster.TOKEN));
      node.kill();
    }
  }

  /// Often the absent machines and the present ones change places, so that the next command meets those that have
  /// missed the last one. A machine with wrong flags must be absent, or it makes each command fail.
  private void chooseAbsentMachines() {
    boolean exchanges = random.nextBoolean() && down.size() + cutOff.size() > 0;
    List<Node> absent = new ArrayList<>();
    for (Node node : machines) {
      boolean isAbsent = exchanges ? !down.contains(node) && !cutOff.contains(node) : random.nextInt(5) < 2;
      if (isAbsent || (hasWrongFlags(node) && random.nextInt(4) > 0)) {
        absent.add(node);
      }
    }
    down.clear();
    cutOff.clear();
    (random.nextInt(3) == 0 ? cutOff : down).addAll(absent);
    machines.stream().filter(down::contains).forEach(Node::kill);
    cluster.network().heal();
    cluster.network().partition(
        machines.stream().filter(cutOff::contains).map(Node::address).toList(),
        machines.stream().filter(node -> !cutOff.contains(node)).map(Node::address).toList());
  }

  private void returnAll() {
    down.clear();
    cluster.network().heal();
    pass(15 * SECOND);
    judge.takeServingIds();
    pass(10 * SECOND);
    Set<Long> serving = judge.takeServingIds();
    if (serving.size() > 1) {
      cluster.found(CarelessJudge.ONE_CLUSTER_JUDGE, "these clusters take writes: " + serving);
    }
    cluster.count("end: " + serving.size() + " serving after a careless operator");
  }

  // ---- The operator ----

  /// Tries any command, and then what the refusals suggest.
  private void command() {
    byte[] snapshot = snapshots.isEmpty() ? new byte[0] : any(snapshots);
    ClusterCommand.Builder command = anyCommand(snapshot);
    for (int attempt = 0; attempt < 5; attempt++) {
      List<Node> endpoints = new ArrayList<>(machines);
      endpoints.removeIf(node -> cutOff.contains(node) || random.nextInt(5) == 0);
      if (endpoints.isEmpty() || random.nextInt(5) == 0) {
        endpoints.add(stranger);
      }
      Collections.shuffle(endpoints, random);
      judge.readStore();
      CommandClient client = new CommandClient(cluster, random.split(), endpoints, plan -> goesAhead(plan, command));
      CommandClient.Ending ending = client.run(command.build(), snapshot, SECOND << random.nextInt(1, 6));
      if (ending.isDone()) {
        cluster.count("end: " + command.getKind() + " of a careless operator is complete");
        return;
      }
      follow(ending, command, snapshot);
      scheduler.sleep(random.nextLong(2 * SECOND));
    }
  }

  private ClusterCommand.Builder anyCommand(byte[] snapshot) {
    List<SuccessorJudge.Write> moments = successors.writes();
    ClusterCommand.Builder command = ClusterCommand.newBuilder().setKind(Kind.RESTORE);
    int choice = random.nextInt(6);
    if (choice == 0) {
      return command.setKind(Kind.SWITCHOVER);
    } else if (choice == 1 && !moments.isEmpty()) {
      return command.setRevision(any(moments).revision());
    } else if (choice <= 3 && snapshot.length > 0) {
      command.setSnapshotBytes(snapshot.length)
          .setSnapshotSha256(ByteString.copyFrom(Digests.sha256().digest(snapshot)));
    } else {
      command.setKind(Kind.RECOVER);
    }
    return command.setIgnoresBackup(random.nextInt(8) == 0);
  }

  private void follow(CommandClient.Ending ending, ClusterCommand.Builder command, byte[] snapshot) {
    String timeline = ending.contradictingTimeline();
    if (ending.text().contains("recover --history") && timeline != null && random.nextBoolean()) {
      command.clear().setKind(Kind.RECOVER).setHistory(timeline);
    } else if (timeline != null) {
      command.addIgnoredTimelines(timeline);
    } else if (ending.text().contains("--founder-lost") && command.getKind() != Kind.SWITCHOVER) {
      command.setIsFounderLost(true);
    } else if (ending.text().contains("cluster recover")) {
      command.clear().setKind(Kind.RECOVER);
    } else if (command.getBumpRevision() == 0 && random.nextBoolean()) {
      command.clear().mergeFrom(anyCommand(snapshot).build());
    }
  }

  /// The operator reads which cluster the plan names, and whether a backup confirms its revision.
  private boolean goesAhead(CommandClient.Proposal proposal, ClusterCommand.Builder command) {
    boolean asksStranger = proposal.identified().contains(stranger);
    if (!proposal.isNew()) {
      return true;
    } else if (asksStranger && proposal.identified().size() > 1) {
      cluster.found(CarelessJudge.TARGET_JUDGE, "a plan was made for the endpoints of two clusters");
    }
    if (asksStranger) {
      return false;
    } else if (judge.needsBump(proposal) && command.getBumpRevision() < judge.safeBump()) {
      command.setBumpRevision(judge.safeBump());
      return false;
    }
    judge.begins(proposal);
    return true;
  }

  // ---- Time ----

  private void onStrand(Runnable work) {
    AtomicBoolean isDone = new AtomicBoolean();
    scheduler.spawn(
        null, "operator",
        () -> {
          work.run();
          isDone.set(true);
        });
    passUntil(isDone::get, 1_000 * SECOND);
  }

  private void pass(long nanos) {
    passUntil(() -> false, nanos);
  }

  /// Meanwhile a supervisor starts the machines that have exited.
  private void passUntil(BooleanSupplier condition, long nanosMax) {
    BooleanSupplier isOver = () -> cluster.finding() != null || condition.getAsBoolean();
    long deadline = scheduler.now() + nanosMax;
    while (!isOver.getAsBoolean() && scheduler.now() < deadline) {
      cluster.nodes().stream().filter(node -> !down.contains(node)).forEach(node -> node.startAfter(0));
      scheduler.runUntil(isOver, Math.min(deadline, scheduler.now() + 2 * SECOND));
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
