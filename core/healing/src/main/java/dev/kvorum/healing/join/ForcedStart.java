package dev.kvorum.healing.join;

import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.ForceCheck;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.Ownership;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a `--force-new-cluster` that is left over from the previous start from splitting a cluster that has a quorum.
///
/// It works with and without self-healing. It asks only for etcd's `/members`, so the other members may run etcd.
public final class ForcedStart {
  private static final Logger LOG = LoggerFactory.getLogger(ForcedStart.class);

  /// In election timeouts. The other members may be restarting, too.
  private static final int QUORUM_WAIT = 10;

  private final World world;
  private final MemberConfig config;
  private final StartupLinks links;
  private final MemberDirectory directory;

  private ForcedStart(World world, MemberConfig config, StartupLinks links) {
    this.world = world;
    this.config = config;
    this.links = links;
    this.directory = new MemberDirectory(world.disk(), config);
  }

  /// @param startups gives the start, which must obey the check
  public static Startup around(StartupLinks links, Function<ForceCheck, Startup> startups) {
    return (world, config, log) -> new ForcedStart(world, config, links).open(startups, log);
  }

  private Startup.Result open(Function<ForceCheck, Startup> startups, HealingLog log) throws IOException {
    if (!config.cluster().forceNew()) {
      directory.forceFlag().clear();
    }
    Startup.Result started = startups.apply(this::allows).open(world, config, log);
    try {
      if (config.cluster().forceNew() && directory.forceFlag().first() != addressHash()) {
        directory.forceFlag().write(addressHash());
      }
      return started;
    } catch (IOException | RuntimeException e) {
      started.boot().close();
      throw e;
    }
  }

  private long addressHash() {
    return MemberIds.ofBootstrap(config.advertised().peer(), "");
  }

  /// A clone has the marker of its original, but another address, which no `member update` has announced.
  private boolean isRepeated(long memberId, List<ClusterMember> members) throws IOException {
    long previous = directory.forceFlag().first();
    boolean isAtOwnEntry = members.stream().anyMatch(each -> each.id() == memberId && Ownership.isAt(config, each));
    return previous != 0 && (previous == addressHash() || isAtOwnEntry);
  }

  private boolean allows(long memberId, RemoteCluster stored) throws IOException {
    if (!isRepeated(memberId, stored.members())) {
      return true;
    }
    ForceRules.Decision decision = awaitDecision(memberId, stored);
    if (decision == ForceRules.Decision.WAIT) {
      LOG.warn("the previous start had --force-new-cluster, too, and no quorum answers; forcing a new cluster again");
    } else if (decision == ForceRules.Decision.IGNORE) {
      LOG.atWarn()
          .addKeyValue("next", "remove the flag. To force a new cluster anyway, start once without it, then with it")
          .log("ignored --force-new-cluster, because the previous start had it, too, and the cluster has a quorum");
      if (stored.members().stream().allMatch(member -> member.id() == memberId || member.isLearner())) {
        directory.markForced(); // the clone of an only voter has a quorum, too
      }
    }
    return decision != ForceRules.Decision.IGNORE;
  }

  /// @return `WAIT` if the time is over
  private ForceRules.Decision awaitDecision(long memberId, RemoteCluster stored) throws InterruptedIOException {
    Set<List<String>> addresses = new LinkedHashSet<>(new TreeMap<>(config.cluster().initial()).values());
    stored.members().forEach(member -> addresses.add(member.peerUrlsOrNone()));
    long beginNanos = world.clock().nanos();
    while (true) {
      Map<List<String>, List<ClusterMember>> running = askAll(addresses, stored.clusterId());
      ForceRules.Decision decision = new ForceRules(memberId, stored.members(), running).decide();
      if (decision != ForceRules.Decision.WAIT
          || world.clock().nanos() - beginNanos >= QUORUM_WAIT * config.raft().electionNanos()) {
        return decision;
      }
      running.values().forEach(members -> members.forEach(member -> addresses.add(member.peerUrlsOrNone())));
      links.pause(2 * config.raft().tickNanos());
    }
  }

  /// The members that each address knows, if it runs a member of that cluster.
  private Map<List<String>, List<ClusterMember>> askAll(Set<List<String>> addresses, long clusterId)
      throws InterruptedIOException {
    long timeoutNanos = config.raft().questionTimeoutNanos();
    Map<List<String>, CompletableFuture<List<ClusterMember>>> pending = new LinkedHashMap<>();
    for (List<String> urls : addresses) {
      CompletableFuture<List<ClusterMember>> answer = new CompletableFuture<>();
      pending.put(urls, answer);
      Reply<RemoteCluster> reply =
          Reply.of(
              cluster -> answer.complete(cluster.clusterId() == clusterId ? cluster.members() : List.of()),
              why -> answer.complete(List.of()));
      links.ask(urls, (peer, members) -> peer.members(Caller.LOCAL, members), timeoutNanos, reply);
    }
    links.await(CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new)), timeoutNanos);
    Map<List<String>, List<ClusterMember>> running = new LinkedHashMap<>();
    pending.forEach((urls, answer) -> running.put(urls, answer.getNow(List.of())));
    running.values().removeIf(List::isEmpty);
    return running;
  }
}
