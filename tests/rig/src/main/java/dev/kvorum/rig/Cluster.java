package dev.kvorum.rig;

import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.kvorum.api.etcdserverpb.DowngradeRequest;
import dev.kvorum.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of one cluster, and what an operator does to it. Closing it ends their processes.
///
/// A method that waits throws an [Await.Timeout] after a time limit.
public class Cluster implements AutoCloseable {
  /// The strict check of a change needs all members connected for 5 s, and a new member has to come up first.
  private static final Duration RECONFIGURATION = Duration.ofSeconds(90);

  /// Between a failed request and the check of whether it has had its effect.
  private static final long RETRY_PAUSE_NANOS = 150_000_000;

  private final Path directory;
  private final Conditions conditions;
  private final List<String> flags;
  private final IntFunction<Host> hosts;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private int made;

  /// A cluster without members yet.
  ///
  /// @param directory for the data and the logs
  /// @param flags of all members
  /// @param hosts where each member runs, by its number
  public Cluster(Path directory, Conditions conditions, List<String> flags, IntFunction<Host> hosts) {
    this.directory = directory;
    this.conditions = conditions;
    this.flags = flags;
    this.hosts = hosts;
  }

  /// The same on the loopback address.
  public Cluster(Path directory, Conditions conditions, String... flags) {
    this(directory, conditions, List.of(flags), _ -> Host.LOOPBACK);
  }

  /// A cluster on this machine's loopback address, serving.
  public static Cluster start(Path directory, List<Program> programs, String... flags) {
    return start(directory, Conditions.NONE, programs, flags);
  }

  /// The same with a distance or a memory limit.
  public static Cluster start(Path directory, Conditions conditions, List<Program> programs, String... flags) {
    Cluster cluster = new Cluster(directory, conditions, flags);
    try {
      cluster.found(programs, _ -> {});
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /// Starts a new cluster of as many members as there are programs, and waits until it serves.
  ///
  /// @param prepare what is to be done for each before it is started
  public void found(List<Program> programs, Consumer<Node> prepare) {
    define(programs, prepare);
    nodes.forEach(Node::start);
    nodes.forEach(Node::awaitReady);
  }

  /// Like [#found], but starts no member.
  public void define(List<Program> programs, Consumer<Node> prepare) {
    programs.forEach(program -> nodes.add(next(program)));
    nodes.forEach(prepare);
    nodes.forEach(node -> configure(node, "new"));
  }

  /// A member that is not one yet.
  public Node next(Program program) {
    int number = made++;
    return new Node("m" + number, program, hosts.apply(number), directory.resolve("m" + number), conditions);
  }

  private void configure(Node node, String state) {
    node.addFlags(flags);
    node.addFlags(List.of("--initial-cluster=" + initialCluster(), "--initial-cluster-state=" + state));
  }

  /// The value of `--initial-cluster`.
  public String initialCluster() {
    return initialCluster(nodes);
  }

  public static String initialCluster(List<Node> nodes) {
    return nodes.stream().map(node -> node.name() + "=" + node.peerUrl()).collect(Collectors.joining(","));
  }

  /// The flags with which `etcdutl` restores the directory of `node`.
  public List<String> restoreFlags(Node node) {
    return Stream.concat(node.identityFlags().stream(), Stream.of("--initial-cluster=" + initialCluster())).toList();
  }

  public String[] clientUrls() {
    return nodes.stream().map(Node::clientUrl).toArray(String[]::new);
  }

  public List<Node> allExcept(Node excluded) {
    return nodes.stream().filter(node -> !node.equals(excluded)).toList();
  }

  /// Waits for a leader, and returns the first other member that is up.
  public Node follower() {
    return allExcept(leader()).stream().filter(Node::isUp).findFirst().orElseThrow();
  }

  /// Sends SIGKILL to all members before it waits for any.
  ///
  /// @return the `System.nanoTime` of the last signal
  public long kill() {
    nodes.forEach(Node::sendKill);
    long killedNanos = System.nanoTime();
    nodes.forEach(Node::kill);
    return killedNanos;
  }

  public List<Node> nodes() {
    return nodes;
  }

  /// The members that run and are not paused.
  public List<Node> up() {
    return nodes.stream().filter(Node::isUp).toList();
  }

  /// The leader with the highest term, or null.
  public @Nullable Node leaderNow() {
    Node leader = null;
    long newest = 0;
    for (Node node : nodes) {
      StatusResponse status = node.status();
      if (status != null && status.getLeader() == node.id() && status.getRaftTerm() > newest) {
        leader = node;
        newest = status.getRaftTerm();
      }
    }
    return leader;
  }

  /// Waits for a leader.
  public Node leader() {
    return Await.value("a member leads", this::leaderNow);
  }

  /// Hands the lead to `node`.
  public void lead(Node node) {
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(node.id()).build();
    insist(
        node + " leads",
        () -> leader().maintenance().withDeadlineAfter(5, TimeUnit.SECONDS).moveLeader(request),
        () -> node.equals(leaderNow()));
  }

  /// Adds a member on an empty directory, starts it, and waits until it serves.
  public Node add(Program program, boolean isLearner) {
    Node node = next(program);
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs(node.peerUrl()).setIsLearner(isLearner).build();
    change(
        node + " is added",
        stub -> stub.memberAdd(request),
        members -> members.stream().anyMatch(member -> member.getPeerURLsList().contains(node.peerUrl())));
    nodes.add(node);
    configure(node, "existing");
    node.start();
    node.awaitReady();
    return node;
  }

  public void promote(Node learner) {
    change(
        learner + " is promoted",
        stub -> stub.memberPromote(MemberPromoteRequest.newBuilder().setID(learner.id()).build()),
        members -> members.stream().anyMatch(member -> member.getID() == learner.id() && !member.getIsLearner()));
  }

  /// Removes a member. What becomes of its process is for the caller to see.
  public void remove(Node node) {
    nodes.remove(node); // it gets no more requests
    change(
        node + " is removed",
        stub -> stub.memberRemove(MemberRemoveRequest.newBuilder().setID(node.id()).build()),
        members -> members.stream().noneMatch(member -> member.getID() == node.id()));
  }

  /// Validates, enables or cancels a downgrade to `version`.
  public void downgrade(DowngradeAction action, String version) {
    DowngradeRequest request = DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
    insist(
        "downgrade " + action,
        () -> anyUp().maintenance().withDeadlineAfter(10, TimeUnit.SECONDS).downgrade(request),
        () -> {
          StatusResponse status = anyUp().status();
          return status != null && status.getDowngradeInfo().getEnabled() == (action != DowngradeAction.CANCEL);
        });
  }

  private void change(String what, Consumer<ClusterBlockingStub> ask, Predicate<List<Member>> isDone) {
    // of any member, and not linearizably: the change may have left too few for a quorum until the new member comes
    MemberListRequest list = MemberListRequest.getDefaultInstance();
    insist(
        what,
        () -> ask.accept(operator(anyUp())),
        () -> isDone.test(operator(anyUp()).memberList(list).getMembersList()));
  }

  private Node anyUp() {
    return up().getFirst();
  }

  /// To ask `node` as an operator does.
  public static ClusterBlockingStub operator(Node node) {
    return ClusterGrpc.newBlockingStub(node.channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  /// Repeats a request until it succeeds, or until `isDone` shows that a failed attempt has had its effect.
  private static void insist(String what, Runnable ask, BooleanSupplier isDone) {
    String[] last = {"nothing"};
    Await.slowly(
        () -> what + "; the last answer: " + last[0],
        RECONFIGURATION,
        () -> {
          try {
            ask.run();
            return true;
          } catch (StatusRuntimeException e) {
            last[0] = e.getMessage();
          }
          Await.pause(RETRY_PAUSE_NANOS);
          try {
            return isDone.getAsBoolean();
          } catch (StatusRuntimeException e) {
            return false;
          }
        });
  }

  /// Compares the members' HashKV at `revision`, once they have come that far.
  ///
  /// @return the response of each member
  /// @throws RigException if the hashes differ
  public Map<Node, HashKVResponse> requireEqualHashes(long revision) {
    return requireEqualHashes(revision, Duration.ofSeconds(10));
  }

  /// @param limit of one member's call
  public Map<Node, HashKVResponse> requireEqualHashes(long revision, Duration limit) {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    Map<Node, HashKVResponse> hashes = new LinkedHashMap<>();
    for (Node node : nodes) {
      insist(
          node + " tells its hash at revision " + revision,
          () -> hashes.put(node, node.maintenance().withDeadlineAfter(limit).hashKV(request)),
          () -> false);
    }
    if (hashes.values().stream().mapToInt(HashKVResponse::getHash).distinct().count() > 1) {
      throw new RigException("the members have different keys: " + hashes);
    }
    return hashes;
  }

  @Override
  public void close() {
    kill();
    nodes.forEach(Node::close);
  }
}
