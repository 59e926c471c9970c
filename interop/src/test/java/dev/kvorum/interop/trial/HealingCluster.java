package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster whose members run with `--self-heal`. Each member keeps its first command line, and nothing here asks
/// for a change of the membership.
final class HealingCluster extends Cluster {
  private final Program program;
  private final List<String> flags = new ArrayList<>(List.of("--self-heal"));
  private final Map<Node, HealingReports> reports = new HashMap<>();
  private final Map<Node, List<String>> memberFlags = new HashMap<>();
  private boolean hasPeerTls;
  private @Nullable String rootPassword;

  HealingCluster(Path directory, Program program, String... flags) {
    this(directory, Conditions.NONE, program, flags);
  }

  HealingCluster(Path directory, Conditions conditions, Program program, String... flags) {
    super(directory, conditions);
    this.program = program;
    this.flags.addAll(List.of(flags));
  }

  HealingReports reports(Node node) {
    return Objects.requireNonNull(reports.get(node));
  }

  /// Call this before the first member starts.
  void requirePeerCertificate(TlsFiles files) {
    hasPeerTls = true;
    flags.addAll(files.mutualFlags("--peer-"));
  }

  /// Call this after authentication has been enabled.
  void useRootPassword(String password) {
    rootPassword = password;
  }

  /// Starts all missing members at once, and waits until the cluster is healthy.
  ///
  /// @return all members, oldest first
  List<Node> growTo(int size) {
    List<Node> added = Stream.generate(() -> next(program)).limit(size - reports.size()).toList();
    if (hasPeerTls) {
      added.forEach(Node::usePeerTls);
    }
    nodes().addAll(added);
    for (Node node : added) {
      reports.put(node, new HealingReports(node, Ports.reserve()));
      List<String> all = new ArrayList<>(flags);
      all.add("--initial-cluster=" + initialCluster());
      all.addAll(reports(node).flags());
      memberFlags.put(node, all);
      startKvorum(node);
    }
    awaitHealthy();
    return List.copyOf(nodes());
  }

  void startKvorum(Node node) {
    node.exchange(program);
    node.configure(Objects.requireNonNull(memberFlags.get(node)));
    node.start();
  }

  /// Starts etcd on the directory of a stopped member, and waits until it serves.
  void startEtcd(Node node, Program etcd) {
    node.exchange(etcd);
    node.configure(List.of());
    node.start();
    node.awaitReady();
  }

  static void restartEmpty(List<Node> nodes) {
    nodes.forEach(Node::kill);
    nodes.forEach(Node::deleteData);
    nodes.forEach(Node::start);
  }

  /// Waits until every member is ready, and lists exactly the running members as voters.
  void awaitHealthy() {
    await("all members are healthy voters", this::isHealthy);
  }

  /// Waits until the cluster is healthy, and `node` has another ID than `oldId`.
  void awaitReplaced(Node node, long oldId) {
    await(node + " is a healthy voter with a new ID", () -> isHealthy() && node.id() != oldId);
  }

  private void await(String what, BooleanSupplier condition) {
    Await.slowly(
        () -> what + nodes().stream().map(node -> "\n" + node + ": " + reports(node).get("/readyz")).toList(),
        Await.LONG,
        () -> {
          nodes().forEach(Node::requireNotEnded);
          return condition.getAsBoolean();
        });
  }

  private boolean isHealthy() {
    if (nodes().stream().anyMatch(node -> reports(node).get("/readyz").status() != 200)) {
      return false;
    }
    try {
      for (Node node : nodes()) {
        if (rootPassword != null) {
          node.logIn("root", rootPassword);
        }
        StatusResponse status = node.status();
        if (status == null || status.getIsLearner() || status.getErrorsCount() > 0) {
          return false;
        }
      }
      Set<Long> running = nodes().stream().map(Node::id).collect(Collectors.toSet());
      return nodes().stream().allMatch(node -> voters(node).equals(running));
    } catch (StatusRuntimeException _) {
      return false;
    }
  }

  /// The IDs of the voters that `node` lists. This needs no quorum.
  static Set<Long> voters(Node node) {
    return Cluster.operator(node).memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
        .filter(member -> !member.getIsLearner())
        .map(Member::getID)
        .collect(Collectors.toSet());
  }
}
