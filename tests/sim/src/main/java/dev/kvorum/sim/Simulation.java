package dev.kvorum.sim;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.placement.Reason;
import dev.kvorum.sim.backup.BackupRun;
import dev.kvorum.sim.client.CanaryClient;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.LeaseClient;
import dev.kvorum.sim.client.MaintenanceClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.NoisyBursts;
import dev.kvorum.sim.client.ReconfigClient;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.client.RightsClient;
import dev.kvorum.sim.client.SnapshotClient;
import dev.kvorum.sim.client.SpaceClient;
import dev.kvorum.sim.client.TransferClient;
import dev.kvorum.sim.client.WatchClient;
import dev.kvorum.sim.cluster.CarelessRun;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.CommonFaultRun;
import dev.kvorum.sim.cluster.CopiedVolumes;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.cluster.OperatorRun;
import dev.kvorum.sim.cluster.Scenario;
import dev.kvorum.sim.cluster.SelfHealing;
import dev.kvorum.sim.cluster.Trouble;
import dev.kvorum.sim.cluster.Zones;
import dev.kvorum.sim.judge.Judges;
import dev.kvorum.sim.judge.PlacementJudge;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.part.DatabaseLives;
import dev.kvorum.sim.part.LogLives;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.Trace;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One seed's story, in two acts.
///
/// In the first, anything may go wrong while clients work, and nothing that is promised may be broken. In the second a
/// majority is healed and nothing goes wrong any more: then the cluster must serve within bounded time, all its members
/// must come to hold the same, watchers must hear of everything, and leases nobody renews must end.
public final class Simulation {
  private static final long SECOND = 1_000_000_000L;
  /// Of each part.
  private static final int LIVES = 20;
  /// Who ask a member that hears late, and who the leader meanwhile.
  /// So many stories have users and rights.
  private static final int GUARDED_ONE_IN = 5;

  private static final int BACKUP_ONE_IN = 3;
  private static final int COPIES_ONE_IN = 2;
  private static final int CUTS_ONE_IN = 3;
  private static final int COMMON_FAULT_ONE_IN = 3;
  private static final int OPERATOR_ONE_IN = 4;
  private static final int LATE_READERS = 10;
  private static final int LATE_WRITERS = 2;
  private static final long LATE_PAUSE_NANOS = 20_000_000;
  private static final long PROGRESS_NANOS = 120 * SECOND;
  private static final long TAKEOVER_NANOS = 30 * SECOND;
  /// No further link of a leader is cut after this time.
  private static final long CUTS_NANOS = 12 * SECOND;
  /// After so many transfers for priority, the pause until the next is too long to wait for.
  private static final int PRIORITY_TRANSFERS_MAX = 3;
  /// Besides their longest time: a leader that is new gives each its full time once more.
  private static final long LEASES_END_NANOS = 40 * SECOND;

  private final Trace trace;
  private final Scenario scenario;
  private final Scheduler scheduler;
  private final Cluster cluster;
  private final Trouble trouble;
  private final Memory memory = new Memory();
  private final List<KvClient> clients = new ArrayList<>();
  private final List<WatchClient> watchers = new ArrayList<>();
  private final MaintenanceClient operator;
  private final KvClient examiner;
  private final TransferClient transfers;
  private final SpaceClient space;
  private final ReconfigClient reconfiguring;
  private final SnapshotClient backups;
  private final SelfHealing selfHealing;
  private final @Nullable BackupRun backupRun;
  private final NoisyBursts noise;
  private final Zones zones;
  private final SplittableRandom random;
  private boolean examined;
  private long finalRevision;

  /// What came of a seed.
  ///
  /// @param finding null when nothing was found
  /// @param traceHash the same for the same story
  /// @param counts how often each data fault and each healing step took place
  public record Outcome(
      long seed,
      Scenario scenario,
      @Nullable Finding finding,
      Set<Excuse> excuses,
      long simulatedNanos,
      long traceHash,
      long events,
      int operations,
      long revision,
      int troubles,
      Map<String, Integer> counts) {}

  private Simulation(long seed, int membersMax, @Nullable Consumer<String> sink) {
    SplittableRandom root = new SplittableRandom(seed);
    this.trace = new Trace(sink);
    this.scenario = Scenario.draw(root.split(), membersMax);
    this.scheduler = new Scheduler(root.split(), trace);
    this.cluster = new Cluster(scheduler, root.split(), scenario);
    this.trouble = new Trouble(cluster, root.split());
    this.random = root.split();
    Requests requests = new Requests(root.split(), scenario.keys(), scenario.valueBytesMax());
    for (int i = 0; i < scenario.clients(); i++) {
      clients.add(new KvClient(cluster, root.split(), memory, requests, i));
    }
    for (int i = 0; i < 1 + random.nextInt(5); i++) {
      watchers.add(new WatchClient(cluster, root.split(), memory, i, scenario.keys()));
    }
    boolean leadersHang = scenario.extras().pausesLeaders() || scenario.extras().leavesBehind();
    int leaseClients = random.nextInt(3) + (leadersHang || scenario.extras().movesLeader() ? 2 : 0);
    for (int i = 0; i < leaseClients; i++) {
      new LeaseClient(cluster, root.split(), memory, i).begin();
    }
    this.reconfiguring = new ReconfigClient(cluster, trouble, root.split());
    if (scenario.reconfigures()) {
      reconfiguring.begin(1 + random.nextInt(3));
    }
    this.operator = new MaintenanceClient(cluster, root.split(), memory);
    this.examiner = new KvClient(cluster, root.split(), memory, requests, 99);
    this.transfers = new TransferClient(cluster, root.split());
    KvClient cleaner = new KvClient(cluster, root.split(), memory, requests, 98);
    this.space = new SpaceClient(cluster, root.split(), memory, cleaner, operator);
    this.backups = new SnapshotClient(cluster, root.split(), memory);
    if (scenario.extras().movesLeader()) {
      transfers.begin();
    }
    if (scenario.extras().hasQuota()) {
      space.begin();
    }
    if (scenario.extras().backsUp()) {
      backups.begin();
    }
    if (scenario.extras().hearsLate()) {
      for (int i = 0; i < LATE_READERS; i++) {
        new KvClient(cluster, root.split(), memory, requests, 80 + i).follow(trouble::late, true, LATE_PAUSE_NANOS);
      }
      for (int i = 0; i < LATE_WRITERS; i++) {
        new KvClient(cluster, root.split(), memory, requests, 90 + i)
            .follow(() -> trouble.late() == null ? null : cluster.leader(), false, LATE_PAUSE_NANOS);
      }
    }
    this.selfHealing = new SelfHealing(cluster, trouble, root.split());
    if (scenario.selfHeals()) {
      new CanaryClient(cluster, root.split()).begin(new KvClient(cluster, root.split(), memory, requests, 97));
    }
    SplittableRandom rights = root.split();
    if (rights.nextInt(GUARDED_ONE_IN) == 0) {
      new RightsClient(cluster, rights).begin();
    } else {
      cluster.useAnonymousClients();
    }
    SplittableRandom backup = root.split();
    this.backupRun = backup.nextInt(BACKUP_ONE_IN) == 0 ? new BackupRun(cluster, backup) : null;
    this.noise = new NoisyBursts(cluster, trouble, root.split(), memory, requests);
    if (scenario.hasNoiseAmongFaults()) {
      noise.begin();
    }
    if (!scenario.noise().isFair()) {
      cluster.count("run: fair admission off");
    }
    this.zones = new Zones(cluster, root.split());
  }

  /// Plays `seed`.
  ///
  /// @param membersMax the most members that found a cluster
  /// @param sink hears the trace; null for silence
  public static Outcome play(long seed, int membersMax, @Nullable Consumer<String> sink) {
    return play(seed, membersMax, sink, simulation -> simulation.allRuns(seed));
  }

  /// Plays only the [OperatorRun] and the [CarelessRun] of `seed`. [#play] includes them for some seeds.
  public static Outcome playOperator(long seed, int membersMax, @Nullable Consumer<String> sink) {
    return play(seed, membersMax, sink, simulation -> simulation.operator(seed));
  }

  private static Outcome play(
      long seed, int membersMax, @Nullable Consumer<String> sink, Function<Simulation, @Nullable Finding> runs) {
    Simulation simulation = new Simulation(seed, membersMax, sink);
    Logs.to(simulation.trace, simulation.scheduler);
    Finding finding;
    try {
      finding = runs.apply(simulation);
    } catch (Finding.Found found) {
      finding = Objects.requireNonNullElse(simulation.cluster.finding(), found.finding());
    } catch (RuntimeException | Error e) {
      finding = new Finding("nothing throws", Finding.stackOf(e));
    }
    Outcome outcome =
        new Outcome(
            seed,
            simulation.scenario,
            finding,
            simulation.cluster.excuses(),
            simulation.scheduler.now(),
            simulation.trace.hash(),
            simulation.trace.events(),
            simulation.memory.operations().size(),
            simulation.finalRevision,
            simulation.trouble.happened(),
            simulation.cluster.counts());
    simulation.cluster.end();
    return outcome;
  }

  private @Nullable Finding allRuns(long seed) {
    parts();
    Finding finding = acts();
    if (finding == null) {
      finalRevision = judges(cluster, memory).judge().revision();
      finding = copiedVolumes();
    }
    if (finding == null) {
      finding = starvation();
    }
    if (finding == null) {
      finding = commonFault();
    }
    return finding == null && seed % OPERATOR_ONE_IN == 0 ? operator(seed) : finding;
  }

  /// Its randomness does not depend on the runs before it, so it can be played alone.
  private @Nullable Finding operator(long seed) {
    SplittableRandom own = new SplittableRandom(~seed);
    Cluster operated = new Cluster(new Scheduler(own.split(), trace), own.split(), scenario.withCommands(own));
    Logs.to(trace, operated.scheduler());
    new OperatorRun(operated, own.split()).play(heard -> judges(operated, heard).judge());
    operated.counts().keySet().forEach(cluster::countOnce);
    return operated.finding() == null ? carelessOperator(own) : operated.finding();
  }

  private @Nullable Finding carelessOperator(SplittableRandom own) {
    Cluster operated = new Cluster(new Scheduler(own.split(), trace), own.split(), scenario.withCommands(own));
    Logs.to(trace, operated.scheduler());
    new CarelessRun(operated, own.split()).play();
    operated.counts().keySet().forEach(cluster::countOnce);
    return operated.finding();
  }

  static Judges judges(Cluster cluster, Memory memory) {
    if (cluster.scenario().compactsAtQuota()) {
      cluster.logs().compactions().forEach(memory::compactedByMember);
    }
    return new Judges(
        memory, cluster.scenario().drift(), cluster.logs().history(), cluster.logs().revocations(), cluster::stalledNanos);
  }

  /// What comes before: parts of a member, each alone.
  private void parts() {
    new LogLives(random.split(), trace).play(LIVES);
    new DatabaseLives(random.split(), trace).play(LIVES);
  }

  /// Some self-healing scenarios are played once more, on a cluster of their own.
  private @Nullable Finding copiedVolumes() {
    if (!scenario.selfHeals() || scenario.members() < 2 || random.nextInt(COPIES_ONE_IN) > 0) {
      return null;
    }
    Cluster copied = new Cluster(new Scheduler(random.split(), trace), random.split(), scenario);
    Logs.to(trace, copied.scheduler());
    new CopiedVolumes(copied, random.split()).play();
    copied.end();
    copied.counts().keySet().stream().filter(what -> what.startsWith("fault")).forEach(cluster::count);
    return copied.finding();
  }

  private @Nullable Finding starvation() {
    if (!scenario.hasStarvationRun()) {
      return null;
    }
    Cluster calm = StarvationRun.play(scenario, random.split(), trace);
    calm.counts().keySet().forEach(cluster::countOnce);
    return calm.finding();
  }

  private @Nullable Finding commonFault() {
    if (random.nextInt(COMMON_FAULT_ONE_IN) > 0) {
      return null;
    }
    Cluster hit = new Cluster(new Scheduler(random.split(), trace), random.split(), scenario.withoutFaults(random));
    Logs.to(trace, hit.scheduler());
    new CommonFaultRun(hit, CommonFaultRun.Plan.draw(random), random.split()).play();
    hit.counts().keySet().forEach(cluster::countOnce);
    return hit.finding();
  }

  private @Nullable Finding acts() {
    cluster.placementJudge().begin();
    if (scenario.selfHeals()) {
      selfHealing.begin();
    } else {
      cluster.startAll();
    }
    operator.begin();
    watchers.forEach(WatchClient::begin);
    for (KvClient client : clients) {
      client.begin(scenario.opsEach(), scenario.actOneNanos());
    }
    trouble.begin();
    zones.beginLinkFaults();
    scheduler.runUntil(() -> cluster.finding() != null, scheduler.now() + scenario.actOneNanos());
    if (cluster.finding() != null) {
      return cluster.finding();
    }
    List<Node> core = core();
    cluster.heal(core);
    if (scenario.selfHeals()) {
      selfHealing.awaitHealth();
    }
    if (cluster.finding() != null) {
      return cluster.finding();
    }
    scheduler.spawn(null, "examiner", () -> {
      examine(core);
      examined = true;
    });
    scheduler.runUntil(
        () -> cluster.finding() != null || examined, scheduler.now() + 2 * PROGRESS_NANOS + leasesEndNanos());
    if (cluster.finding() == null && !examined) {
      cluster.found("progress", "the examiner got no answers");
    }
    if (backupRun != null && cluster.finding() == null) {
      backupRun.examine(memory);
    }
    if (scenario.selfHeals() && cluster.finding() == null) {
      selfHealing.end(examiner);
    }
    cluster.admissionJudge().judgeLogs();
    return cluster.finding();
  }

  /// A majority, or everybody.
  private List<Node> core() {
    List<Node> members = new ArrayList<>(cluster.members());
    if (scenario.reconfigures() || scenario.selfHeals() || random.nextBoolean()) {
      return members;
    }
    int majority = members.size() / 2 + 1;
    while (members.size() > majority) {
      members.remove(random.nextInt(members.size()));
    }
    return members;
  }

  // ---- Act two

  private void examine(List<Node> healed) {
    if (scenario.reconfigures()) {
      waitFor("members come and go", PROGRESS_NANOS, () -> reconfiguring.rests() && allAreUp());
    }
    List<Node> core = scenario.reconfigures() ? votersOf(cluster.members()) : healed;
    long committed = memory.newestRevision();
    waitFor(
        "members are ready and have caught up",
        PROGRESS_NANOS,
        () -> staying(core).stream().allMatch(node -> isBack(node, committed)));
    cluster.network().deliverNextDatabases();
    for (Node node : staying(core)) {
      Request.Put put = Request.Put.of(Bytes.utf8("k00"), Bytes.utf8("examined by " + node.name()));
      if (!isAnswered(put, node)) {
        return;
      }
    }
    if (scenario.reconfigures()) { // the puts have committed any change that was still in the log
      waitFor("the last change of members takes effect", PROGRESS_NANOS, this::allAreUp);
    }
    preferredMemberLeads(core);
    if (scenario.preVote() && (random.nextInt(CUTS_ONE_IN) == 0 || core.stream().anyMatch(Node::isReadReplica))) {
      leadersLoseLinks(core);
    }
    if (scenario.extras().movesLeader()) {
      List<Node> heirs = voting(core);
      Node heir = heirs.get(random.nextInt(heirs.size()));
      if (!transfers.insist(heir, PROGRESS_NANOS)) {
        noProgress(heir.name() + " is never handed leadership");
      }
    }
    if (random.nextInt(4) == 0) {
      leaderHangs(core);
    } else if (scenario.selfHeals() && !scenario.extras().hasQuota() && random.nextInt(6) == 0) {
      leaderIsSlow();
    }
    waitFor("clients come to an end", PROGRESS_NANOS, () -> clients.stream().allMatch(KvClient::isDone));
    waitFor("the noise ends", PROGRESS_NANOS, () -> !noise.isBursting());
    waitFor("leases end", leasesEndNanos() + PROGRESS_NANOS, () -> staying(core).stream().allMatch(node -> operator.countLeases(node) == 0));
    waitFor("the operator is content", PROGRESS_NANOS, space::keepsKeys);
    if (random.nextBoolean()) {
      powerFailsBehindACompaction(core);
    }
    for (Node node : staying(core)) {
      if (!isAnswered(KvClient.everything(), node)) {
        return;
      }
    }
    long revision = memory.newestRevision();
    List<Node> all = scenario.reconfigures() ? cluster.members() : core; // learners, too
    waitFor("members converge", PROGRESS_NANOS, () -> staying(all).stream().allMatch(node -> isAt(node, revision)));
    staying(all).stream().map(Node::disagreement).filter(Objects::nonNull).forEach(
        how -> cluster.found("raft goes by the membership", how));
    waitFor(
        "watchers hear of everything",
        PROGRESS_NANOS,
        () -> watchers.stream().allMatch(watcher -> watcher.watching().toldUpTo() >= revision));
    // A hash waits for the last compaction, which may need a commit on a slow disk for each revision.
    long hashNanos = PROGRESS_NANOS * Math.max(1, 8 / scenario.compactionBatchLimit());
    for (Node node : staying(core)) {
      waitFor(node.name() + " is defragmented", PROGRESS_NANOS, () -> isRemoved(node) || operator.defragment(node));
      waitFor(node.name() + " tells its hash", hashNanos, () -> isRemoved(node) || operator.hash(node, revision) != null);
    }
    for (Node node : staying(core)) {
      waitFor(node.name() + " is backed up", PROGRESS_NANOS, () -> isRemoved(node) || backups.take(node));
    }
    watchers.forEach(WatchClient::end);
    staying(core).forEach(cluster.admissionJudge()::awaitIdle);
  }

  private void preferredMemberLeads(List<Node> core) {
    PlacementJudge judge = cluster.placementJudge();
    waitFor(
        "the preferred member leads",
        PROGRESS_NANOS,
        () -> {
          Node leader = cluster.leader();
          return leader != null
              && (voting(core).stream().allMatch(node -> cluster.priorityOf(node) <= cluster.priorityOf(leader))
                  || judge.isRequested(leader)
                  || (core.size() < cluster.members().size() && staysForASnapshot(leader))
                  || judge.transfers(Reason.PRIORITY) >= PRIORITY_TRANSFERS_MAX);
        });
  }

  /// A member that is not healed can need one snapshot after the other.
  private static boolean staysForASnapshot(Node leader) {
    return leader.member() instanceof Member member && member.placement().whyLeader().contains("sends a snapshot");
  }

  /// One leader after another loses its link to a follower, which must serve all the same. Replicas come first.
  private void leadersLoseLinks(List<Node> core) {
    long endNanos = scheduler.now() + CUTS_NANOS;
    boolean isFirst = true;
    while (voting(core).size() > 2 && scheduler.now() < endNanos && cluster.finding() == null) {
      Node leader = cluster.leader();
      if (leader != null) {
        List<Node> followers = staying(core).stream().filter(node -> node != leader).toList();
        Node drawn = followers.get(random.nextInt(followers.size()));
        Node follower = isFirst ? followers.stream().filter(Node::isReadReplica).findFirst().orElse(drawn) : drawn;
        isFirst = false;
        Node third = voting(followers).stream().filter(node -> node != follower).findFirst().orElseThrow();
        cutLink(leader, follower, third);
      }
      scheduler.sleep(SECOND / 4);
    }
  }

  /// The follower is asked for a write that it cannot have got yet.
  private void cutLink(Node leader, Node follower, Node third) {
    cluster.count("fault: cut link of the leader");
    cluster.network().cutLastingly(leader.address(), follower.address());
    cluster.network().cutLastingly(follower.address(), leader.address());
    isAnswered(Request.Put.of(Bytes.utf8("k00"), Bytes.utf8("while " + follower.name() + " is cut off")), third);
    isAnswered(KvClient.everything(), follower);
    cluster.network().mendLastingCuts();
  }

  /// The others go on without a leader whose log hangs, if they are enough. They could write with him, too, but he applies
  /// nothing, and so nobody hears of a lease.
  private void leaderHangs(List<Node> core) {
    Node leader = cluster.leader();
    List<Node> others = voting(core).stream().filter(node -> node != leader && node.isReady()).toList();
    if (leader == null || 2 * others.size() <= cluster.voterMachines().size()) {
      return;
    }
    leader.hangLog(2 * TAKEOVER_NANOS);
    Request.Put put = Request.Put.of(Bytes.utf8("k00"), Bytes.utf8("while " + leader.name() + " hangs"));
    if (isAnswered(put, others.getFirst())) {
      waitFor(
          "another takes over from " + leader.name() + ", whose log hangs",
          TAKEOVER_NANOS,
          () -> operator.hearsOfALease(others.getFirst()));
    }
  }

  private void leaderIsSlow() {
    Node leader = cluster.leader();
    if (leader == null || cluster.voterMachines().size() < 2) {
      return;
    }
    cluster.count("fault: slow disk of the leader");
    leader.slowSyncs(30_000_000 + 10 * scenario.speed().syncNanos());
    Request.Put put = Request.Put.of(Bytes.utf8("k00"), Bytes.utf8("while " + leader.name() + " is slow"));
    waitFor("a slow leader hands over", PROGRESS_NANOS, () -> isAnswered(put, leader) && cluster.leader() != leader);
    leader.slowSyncs(0);
  }

  /// The newest revision is a deletion, and compacted; then everybody starts from what is on disk.
  private void powerFailsBehindACompaction(List<Node> core) {
    Node asked = staying(core).getFirst();
    isAnswered(Request.DeleteRange.of(Bytes.utf8("k00"), Bytes.EMPTY), asked);
    isAnswered(new Request.Compact(memory.newestRevision(), true), asked);
    cluster.powerFails(staying(core));
    waitFor("members are up again", PROGRESS_NANOS, () -> staying(core).stream().allMatch(Node::isReady));
  }

  private long leasesEndNanos() {
    return scenario.leaseSecondsMax() * SECOND + LEASES_END_NANOS;
  }

  /// A removal that was asked for in act one may come through only now.
  private static List<Node> staying(List<Node> nodes) {
    return nodes.stream().filter(node -> !isRemoved(node)).toList();
  }

  private static List<Node> voting(List<Node> nodes) {
    return staying(nodes).stream().filter(node -> !node.isReadReplica()).toList();
  }

  private static boolean isRemoved(Node node) {
    return node.phase() == Node.Phase.REMOVED;
  }

  /// And nobody is on the way out.
  private boolean allAreUp() {
    Node leader = cluster.leader();
    Member leading = leader == null ? null : leader.member();
    return leading != null
        && cluster.members().stream()
            .allMatch(node -> node.member() != null && leading.membership().member(node.id()) != null);
  }

  /// Learners serve no clients. Whoever has come furthest says who is one: the others may not know yet, not even of
  /// themselves.
  private static List<Node> votersOf(List<Node> nodes) {
    Member best =
        nodes.stream()
            .map(Node::member)
            .filter(Objects::nonNull)
            .max(Comparator.comparingLong(Member::appliedIndex))
            .orElse(null);
    return nodes.stream()
        .filter(node -> node.member() != null && best != null && isVoter(best.membership().member(node.id())))
        .toList();
  }

  private static boolean isVoter(@Nullable ClusterMember member) {
    return member != null && !member.isLearner();
  }

  private boolean isAnswered(Request request, Node node) {
    Answer answer = examiner.insist(request, node, PROGRESS_NANOS);
    boolean served = answer != null || isRemoved(node);
    if (!served) {
      noProgress(node.name() + " answers nobody for " + PROGRESS_NANOS / SECOND + " s");
    }
    return served;
  }

  private void waitFor(String what, long withinNanos, java.util.function.BooleanSupplier condition) {
    long deadline = scheduler.now() + withinNanos;
    while (!condition.getAsBoolean() && cluster.finding() == null) {
      if (scheduler.now() > deadline) {
        noProgress(what + ": not within " + withinNanos / SECOND + " s");
        return;
      }
      scheduler.sleep(SECOND / 2);
    }
  }

  private void noProgress(String what) {
    Member leader = cluster.leader() instanceof Node node ? node.member() : null;
    cluster.found("progress", what + ": " + (leader == null ? "" : leader.placement().whyLeader()) + state());
  }

  private static boolean isBack(Node node, long revision) {
    Member member = node.member();
    return member != null && node.isReady() && member.currentRevision() >= revision;
  }

  private static boolean isAt(Node node, long revision) {
    Member member = node.member();
    return member != null && member.currentRevision() == revision;
  }

  private String state() {
    StringBuilder text = new StringBuilder();
    for (Node node : cluster.nodes()) {
      Member member = node.member();
      text.append("\n    ").append(node.name()).append(' ').append(node.phase());
      if (member != null) {
        text.append(
            " leads %b, has leader %b, term %d, committed %d, applied %d, revision %d"
                .formatted(
                    member.isLeader(), member.hasLeader(), member.raftTerm(), member.committedIndex(),
                    member.appliedIndex(), member.currentRevision()));
      }
    }
    watchers.forEach(
        watcher -> text.append("\n    ").append(watcher.watching().name()).append(" told up to ").append(watcher.watching().toldUpTo()));
    return text.toString();
  }
}
