package dev.kvorum.sim.cluster;

import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.env.Invariant;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Login;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.judge.AdmissionJudge;
import dev.kvorum.sim.judge.ConfigurationJudge;
import dev.kvorum.sim.judge.ConfirmationJudge;
import dev.kvorum.sim.judge.DamageJudge;
import dev.kvorum.sim.judge.HealingJudge;
import dev.kvorum.sim.judge.LogJudge;
import dev.kvorum.sim.judge.PlacementJudge;
import dev.kvorum.sim.judge.StateJudge;
import dev.kvorum.sim.judge.VoteJudge;
import dev.kvorum.sim.net.SimNetwork;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimClock;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The machines, their network, and what befalls them.
public final class Cluster {
  static final String TOKEN = "etcd-cluster";

  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Scenario scenario;
  private final SimNetwork network;
  private final List<Node> nodes = new ArrayList<>();
  private final Map<Long, Long> leaderOfTerm = new TreeMap<>();
  private final LogJudge logs = new LogJudge(this::found);
  private final StateJudge states = new StateJudge(this::found);
  private final ConfigurationJudge configurations;
  private final ConfirmationJudge confirmations;
  private final VoteJudge votes;
  private final Damage damage;
  private final FaultLedger ledger = new FaultLedger();
  private final HealingJudge healingJudge = new HealingJudge(this);
  private final DamageJudge damageJudge = new DamageJudge(this);
  private final AdmissionJudge admissionJudge = new AdmissionJudge(this);
  private final PlacementJudge placementJudge = new PlacementJudge(this);
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Set<Excuse> excuses = EnumSet.noneOf(Excuse.class);
  private final List<Stall> stalls = new ArrayList<>();
  private Consumer<Node> catchingUp = node -> {};
  private Consumer<Node> leading = node -> {};
  private Consumer<Node> startListener = node -> {};
  private BiConsumer<Node, Member> upListener = (node, member) -> {};
  private BiConsumer<Node, HealingEvent> healingListener = (node, event) -> {};
  private StateListener stateListener = (node, from, to) -> {};
  private Function<Node, @Nullable BackupTarget> backups = node -> null;
  private ToLongFunction<Node> priorities = node -> 0;
  private boolean restoresAutomatically;
  private Predicate<String> applies = judge -> true;
  private Login login = Login.MEMBER;
  private boolean healing;
  private @Nullable Finding finding;
  private int namesGiven;
  private int learnersMax = 1;

  public Cluster(Scheduler scheduler, SplittableRandom random, Scenario scenario) {
    this.scheduler = scheduler;
    this.random = random;
    this.scenario = scenario;
    this.network = new SimNetwork(scheduler, random.split());
    network.weather(scenario.weather());
    this.confirmations = new ConfirmationJudge(this::found, scheduler::now);
    this.votes = new VoteJudge(this::found, logs, this::nameOf, this::committedByCandidate);
    network.onSend(
        message -> {
          votes.sent(message);
          confirmations.sent(message);
        });
    if (scenario.selfHeals()) {
      network.onDatabase(damageJudge::sent);
    } else {
      network.onDatabase(states::sent);
    }
    addMachines(scenario.members());
    List<Long> founders = scenario.selfHeals() ? List.of() : nodes.stream().map(Node::id).toList();
    configurations = new ConfigurationJudge(this::found, founders);
    damage = new Damage(this, random.split());
  }

  /// Adds machines that list all machines of voters in `--initial-cluster`, and does not start them.
  List<Node> addMachines(int count) {
    List<String> names = Stream.generate(this::nextName).limit(count).toList();
    Map<String, List<String>> listed = listedVoters();
    names.forEach(name -> listed.put(name, Node.urls(name)));
    for (String name : names) {
      long address = MemberIds.ofBootstrap(Node.urls(name), TOKEN);
      network.register(Node.urls(name), address);
      MemberConfig config = MemberConfigs.of(scenario, name, listed).withCluster(o -> o.withLearnersMax(learnersMax));
      nodes.add(new Node(this, random.split(), name, clock(), address, config, null));
    }
    return List.copyOf(nodes.subList(nodes.size() - count, nodes.size()));
  }

  /// A value for `--initial-cluster`.
  Map<String, List<String>> listedVoters() {
    Map<String, List<String>> listed = new TreeMap<>();
    voterMachines().forEach(node -> listed.put(node.name(), Node.urls(node.name())));
    return listed;
  }

  /// Sets `--max-learners` for the next start of each member, and for the machines that are added later.
  void allowLearners(int count) {
    learnersMax = count;
    nodes.forEach(node -> node.configure(options -> options.withLearnersMax(count)));
  }

  /// Adds a machine with `--read-replica` that lists the other machines, and does not start it.
  Node addReadReplica(int limit) {
    Map<String, List<String>> listed = listedVoters();
    Node added = addMachines(1).getFirst();
    added.configure(options -> options.withInitial(listed).withLearnersMax(limit));
    added.makeReadReplica();
    return added;
  }

  /// A second machine with the configuration of `original`. It can call the members, but the peer URL leads to
  /// `original`. It is not one of [#nodes].
  Node duplicate(Node original) {
    String name = original.name() + "-duplicate";
    return new Node(this, random.split(), name, clock(), random.nextLong(), original.config(), null);
  }

  /// @param targets asked at each start of a member
  public void backUpTo(Function<Node, @Nullable BackupTarget> targets) {
    backups = targets;
  }

  @Nullable BackupTarget backupOf(Node node) {
    return backups.apply(node);
  }

  /// Sets `--leader-priority` for the next start of each member.
  void prioritize(ToLongFunction<Node> priority) {
    priorities = priority;
  }

  public long priorityOf(Node node) {
    return priorities.applyAsLong(node);
  }

  /// Gives all members `--backup-auto-restore` at their next start.
  void restoreAutomatically() {
    restoresAutomatically = true;
  }

  boolean restoresAutomatically() {
    return restoresAutomatically;
  }

  public FaultLedger ledger() {
    return ledger;
  }

  HealingJudge healingJudge() {
    return healingJudge;
  }

  public DamageJudge damageJudge() {
    return damageJudge;
  }

  public AdmissionJudge admissionJudge() {
    return admissionJudge;
  }

  public PlacementJudge placementJudge() {
    return placementJudge;
  }

  /// For a run without authentication. Fair admission then tells the clients apart by their addresses.
  public void useAnonymousClients() {
    login = Login.NOBODY;
  }

  /// The user of the clients.
  public Login login() {
    return login;
  }

  /// As [#count], at most once in a run.
  public void countOnce(String what) {
    if (!counts.containsKey(what)) {
      count(what);
    }
  }

  /// Records a fault or a healing step for the summary.
  public void count(String what) {
    scheduler.trace().event(scheduler.now(), "counted", what);
    counts.merge(what, 1, Integer::sum);
  }

  public Map<String, Integer> counts() {
    return counts;
  }

  public void excuse(Excuse excuse) {
    excuses.add(excuse);
  }

  public Set<Excuse> excuses() {
    return excuses;
  }

  /// @param listener hears of each new process, before it runs
  void onStarting(Consumer<Node> listener) {
    startListener = listener;
  }

  void starting(Node node) {
    startListener.accept(node);
  }

  @FunctionalInterface
  interface StateListener {
    /// @param from the same as `to` at the beginning of a start
    void entered(Node node, StartState from, StartState to);
  }

  void onState(StateListener listener) {
    stateListener = listener;
  }

  void entered(Node node, StartState from, StartState to) {
    scheduler.trace().event(scheduler.now(), node.name(), "enters " + to.label());
    stateListener.entered(node, from, to);
  }

  void onUp(BiConsumer<Node, Member> listener) {
    upListener = listener;
  }

  void started(Node node, Member member) {
    healingJudge.started(node, member);
    upListener.accept(node, member);
  }

  void onHealingStep(BiConsumer<Node, HealingEvent> listener) {
    healingListener = healingListener.andThen(listener);
  }

  void reported(Node node, HealingEvent event) {
    count("step: " + event.step().label());
    healingJudge.reported(node, event);
    damageJudge.reported(node, event);
    healingListener.accept(node, event);
  }

  private SimClock clock() {
    double rate = 1 + scenario.drift() * (2 * random.nextDouble() - 1);
    return new SimClock(scheduler, random.nextLong(1_000_000_000_000L), rate);
  }

  /// All members stood still at once.
  private record Stall(long fromNanos, long untilNanos) {
    long within(long from, long until) {
      return Math.max(0, Math.min(until, untilNanos) - Math.max(from, fromNanos));
    }
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  /// Pauses all members at once.
  void stall(long nanos) {
    List<@Nullable SimHost> paused = members().stream().map(Node::host).toList();
    paused.stream().filter(Objects::nonNull).forEach(host -> host.pause(nanos));
    long from = scheduler.now();
    scheduler.after(
        nanos,
        () -> {
          if (!paused.contains(null) && paused.equals(members().stream().map(Node::host).toList())) {
            stalls.add(new Stall(from, scheduler.now())); // nobody was started anew meanwhile, and leads without the others
          }
        });
  }

  /// For how much of the time between the two all members stood still.
  public long stalledNanos(long from, long until) {
    long total = 0;
    long countedUntil = from; // stalls can overlap
    for (Stall stall : stalls.stream().sorted(Comparator.comparingLong(Stall::fromNanos)).toList()) {
      total += stall.within(countedUntil, until);
      countedUntil = Math.max(countedUntil, stall.untilNanos());
    }
    return total;
  }

  public Scenario scenario() {
    return scenario;
  }

  public SimNetwork network() {
    return network;
  }

  /// Holds against each other what members log and apply.
  public LogJudge logs() {
    return logs;
  }

  /// Holds the configurations that members go by against those that the log comes to.
  public ConfigurationJudge configurations() {
    return configurations;
  }

  public ConfirmationJudge confirmations() {
    return confirmations;
  }

  /// Holds against each other what their databases hold.
  public StateJudge states() {
    return states;
  }

  private String nameOf(long id) {
    Node node = nodeOf(id);
    return node == null ? Long.toHexString(id) : node.name();
  }

  public @Nullable Node nodeOf(long id) {
    return nodes.stream().filter(node -> node.id() == id).findFirst().orElse(null);
  }

  private long committedByCandidate(Message.Vote request) {
    Node node = nodeOf(request.from());
    Member member = node == null ? null : node.member();
    return member == null ? 0 : member.committedIndex();
  }

  Damage damage() {
    return damage;
  }

  /// A machine whose files are gone for good: its member is to be removed. Null when there is none.
  public @Nullable Node lost() {
    return damage.lost();
  }

  /// All machines, those out of the cluster included.
  public List<Node> nodes() {
    return nodes;
  }

  /// Machines that belong to it.
  public List<Node> members() {
    return nodes.stream().filter(node -> node.phase() != Node.Phase.REMOVED).toList();
  }

  /// The [#members] without the read replicas.
  public List<Node> voterMachines() {
    return members().stream().filter(node -> !node.isReadReplica()).toList();
  }

  /// Cuts the links between `node` and all other members.
  void isolate(Node node) {
    List<Long> others = members().stream().map(Node::address).filter(at -> at != node.address()).toList();
    network.partition(List.of(node.address()), others);
  }

  /// The number of voters that a majority must be counted of: the present ones, or all machines once they have joined.
  int size() {
    return Math.max(voterMachines().size(), configurations.newest().voters().size());
  }

  long intactVotersBesides(Node node) {
    return members().stream().filter(other -> other != node && other.isIntactVoter()).count();
  }

  public boolean isHealing() {
    return healing;
  }

  /// The first thing a judge has found; null while all is well.
  public @Nullable Finding finding() {
    return finding;
  }

  /// @param witness hears who begins to put a leader's database in the place of his own
  public void onCatchingUp(Consumer<Node> witness) {
    catchingUp = witness;
  }

  /// @param witness hears who begins to lead
  void onLeading(Consumer<Node> witness) {
    leading = witness;
  }

  void catchesUp(Node node) {
    catchingUp.accept(node);
  }

  /// Everything is over: gives memory back.
  public void end() {
    nodes.forEach(Node::kill);
  }

  /// From now on, the findings of other judges do not count.
  void judgeOnly(Set<String> judges) {
    applies = judges::contains;
  }

  void judgeExcept(Set<String> judges) {
    applies = judge -> !judges.contains(judge);
  }

  public void found(String judge, String message) {
    scheduler.trace().event(scheduler.now(), "judge", judge);
    if (finding == null && applies.test(judge)) {
      finding = new Finding(judge, message);
    }
  }

  public void startAll() {
    nodes.forEach(Node::start);
  }

  /// Who may be asked: members that run. A client that asks another is refused at once.
  public @Nullable Node anyUp(SplittableRandom by) {
    return any(by, node -> node.member() != null);
  }

  /// The same, but in act two only who was healed: another may have a disk that keeps it back for ever.
  public @Nullable Node anyWell(SplittableRandom by) {
    return any(by, node -> node.member() != null && isWell(node));
  }

  public boolean isWell(Node node) {
    return !healing || node.isHealed();
  }

  private @Nullable Node any(SplittableRandom by, Predicate<Node> which) {
    List<Node> up = nodes.stream().filter(which).toList();
    return up.isEmpty() ? null : up.get(by.nextInt(up.size()));
  }

  public @Nullable Node leader() {
    Node newest = null;
    long term = -1;
    for (Node node : nodes) {
      Member member = node.member();
      if (member != null && member.isLeader() && member.raftTerm() > term) {
        newest = node;
        term = member.raftTerm();
      }
    }
    return newest;
  }

  /// The process of `node` has ended, and the machine gets a copy of its files from the term `termOfCopy`.
  void rollingBack(Node node, long termOfCopy) {
    ledger.damaged(node.id());
    if (votes.forgetLostCandidacies(node.id(), termOfCopy, term -> leaderOfTerm.getOrDefault(term, 0L) == node.id())) {
      excuse(Excuse.LOST_CANDIDACY);
    }
  }

  /// Election safety (Raft paper §5.2): a term has one leader at most, whoever says so.
  void sawLeader(Node node, long leader, long term) {
    if (leader != 0) {
      Long other = leaderOfTerm.putIfAbsent(term, leader);
      if (other == null && leader == node.id()) {
        leading.accept(node);
      }
      if (other != null && other != leader) {
        found(
            "election safety",
            node.name() + " takes " + Long.toHexString(leader) + " for the leader of term " + term + ", which was "
                + Long.toHexString(other));
      }
    }
  }

  /// The power of `machines` fails, all at once; in act two they start again.
  public void powerFails(List<Node> machines) {
    machines.forEach(node -> node.losePower(random.nextBoolean() ? Survival.NOTHING : Survival.RANDOM));
  }

  void memberRemoved(Node node) {
    scheduler.after(1_000_000, node::remove);
  }

  /// A machine for a member that was just added.
  ///
  /// @param members as the answer to the addition has them
  public Node join(String name, long id, long clusterId, List<ClusterMember> members) {
    MemberConfig config = MemberConfigs.of(scenario, name, Map.of());
    Node node = new Node(this, random.split(), name, clock(), id, config, new RemoteCluster(clusterId, members));
    nodes.add(node);
    scheduler.trace().event(scheduler.now(), name, "joins", id, nodes.size());
    if (healing) {
      node.healSoon();
    } else {
      node.start();
    }
    return node;
  }

  public String nextName() {
    return "m" + ++namesGiven;
  }

  /// Act two begins: from here on nothing goes wrong any more.
  ///
  /// @param core who must be well; the others stay as they are
  public void heal(List<Node> core) {
    Invariant.check(!healing, "healed twice");
    healing = true;
    scheduler.trace().event(scheduler.now(), "cluster", "heals", core.size(), nodes.size());
    damage.heal();
    network.heal();
    network.mendLastingCuts();
    network.weather(dev.kvorum.sim.net.Weather.FAIR);
    for (Node node : core) {
      node.healSoon();
    }
  }
}
