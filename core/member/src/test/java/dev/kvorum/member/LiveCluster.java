package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.RealWorld;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Several members of one cluster in this process. `embed` has such a cluster too, but of whole nodes, which the core
/// modules do not know.
public final class LiveCluster implements AutoCloseable {
  public final TestNetwork network = new TestNetwork();
  public final List<LiveMember> members = new ArrayList<>();
  private final Path root;
  private final UnaryOperator<MemberConfig> changes;
  private final MemoryBudget memory;
  private final Extension.Factory extensions;

  private LiveCluster(
      Path root, int count, UnaryOperator<MemberConfig> changes, MemoryBudget memory, Extension.Factory extensions)
      throws Exception {
    this.root = root;
    this.changes = changes;
    this.memory = memory;
    this.extensions = extensions;
    startFounders(count);
  }

  /// Founds a cluster of `count`, and waits until all serve.
  ///
  /// @param changes to the usual configuration
  public static LiveCluster found(Path root, int count, UnaryOperator<MemberConfig> changes) throws Exception {
    return found(root, count, changes, Extension.Factory.NONE);
  }

  /// @param memory shared by all members
  public static LiveCluster found(Path root, int count, UnaryOperator<MemberConfig> changes, MemoryBudget memory)
      throws Exception {
    return new LiveCluster(root, count, changes, memory, Extension.Factory.NONE);
  }

  public static LiveCluster found(
      Path root, int count, UnaryOperator<MemberConfig> changes, Extension.Factory extensions) throws Exception {
    return new LiveCluster(root, count, changes, new MemoryBudget(LiveMember.MEMORY_BYTES), extensions);
  }

  /// The members start in parallel, so that they ask each other during their starts. The first one then campaigns,
  /// which saves the wait for an election timeout.
  private void startFounders(int count) throws Exception {
    Map<String, List<String>> founders = founders(count);
    List<FutureTask<LiveMember>> starts =
        founders.keySet().stream().map(name -> new FutureTask<>(() -> start(name, founders, null))).toList();
    starts.forEach(start -> Thread.ofPlatform().start(start));
    members.clear();
    for (FutureTask<LiveMember> start : starts) {
      members.add(start.get());
    }
    Await.until(
        "an election",
        () -> {
          members.getFirst().member.campaignIfLeaderless();
          return members.stream().anyMatch(live -> live.member.hasLeader() || !live.halts.isEmpty());
        });
    for (LiveMember live : members) {
      live.whenReady();
    }
  }

  private static Map<String, List<String>> founders(int count) {
    Map<String, List<String>> founders = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      founders.put("m" + i, urls("m" + i));
    }
    return founders;
  }

  public static List<String> urls(String name) {
    return List.of("http://" + name + ":2380");
  }

  private LiveMember start(String name, Map<String, List<String>> founders, @Nullable RemoteCluster remote)
      throws Exception {
    MemberConfig usual =
        MemberConfig.of(name, root.resolve(name))
            .withAdvertised(urls(name), List.of("http://" + name + ":2379"))
            .withCluster(cluster -> cluster.withInitial(founders));
    Origin origin = remote == null ? FirstStart.founding(usual).origin() : addition(name, remote);
    MemberConfig config = LiveMember.withoutSyncs(changes.apply(usual));
    return new LiveMember(config, RealWorld.create(2), memory, network.newLinks(), () -> origin, extensions);
  }

  private static Origin addition(String name, RemoteCluster remote) {
    return remote.members().stream()
        .filter(member -> urls(name).equals(member.peerUrls()))
        .findFirst()
        .map(member -> new Origin.Addition(member.id(), remote))
        .orElseThrow();
  }

  /// Stops member `at`, as a planned stop does.
  public void stop(int at) throws Exception {
    members.get(at).close();
  }

  /// Starts a stopped member again on what it left.
  public void restart(int at) throws Exception {
    MemberConfig config = members.get(at).member.config();
    Map<String, List<String>> founders = config.cluster().initial();
    members.set(at, start(config.name(), founders, founders.containsKey(config.name()) ? null : remote()).whenReady());
  }

  /// Stops all founders, and starts them again together.
  public void restartAll() throws Exception {
    stopAll();
    startFounders(members.size());
  }

  /// Starts a member that was added under `name`.
  public LiveMember join(String name) throws Exception {
    LiveMember joined = start(name, Map.of(), remote()).whenReady();
    members.add(joined);
    return joined;
  }

  private RemoteCluster remote() {
    Member any = leader().member;
    return new RemoteCluster(any.clusterId(), any.membership().members());
  }

  /// Waits for a leader and returns it.
  public LiveMember leader() {
    Await.until("a leader", () -> members.stream().anyMatch(live -> live.member.isLeader()));
    return members.stream().filter(live -> live.member.isLeader()).findFirst().orElseThrow();
  }

  /// Any follower.
  public LiveMember follower() {
    LiveMember leader = leader();
    return members.stream().filter(live -> live != leader).findFirst().orElseThrow();
  }

  /// Waits until all members have applied what the leader has.
  public void awaitApplied() {
    long index = leader().member.appliedIndex();
    for (LiveMember live : members) {
      Await.until("applied " + index, () -> live.member.appliedIndex() >= index);
    }
  }

  /// The same, and checks that they hold the same keys.
  public void converge() throws Exception {
    awaitApplied();
    long revision = leader().member.currentRevision();
    List<Integer> hashes = new ArrayList<>();
    for (LiveMember live : members) {
      try (var view = live.member.view()) {
        hashes.add(view.hashByRevision(revision).hash());
      }
    }
    assertThat(hashes).containsOnly(hashes.getFirst());
  }

  private void stopAll() throws Exception {
    for (LiveMember live : members) {
      live.close();
    }
  }

  @Override
  public void close() throws Exception {
    stopAll();
    network.stop();
  }
}
