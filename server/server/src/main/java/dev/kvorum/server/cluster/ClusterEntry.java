package dev.kvorum.server.cluster;

import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.server.config.ClusterText;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.config.founding.FoundingRules;
import dev.kvorum.server.config.founding.UrlComparison;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.server.peer.PeerClient;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides how a server enters its cluster at the first start, from its flags and the peers' responses. It makes etcd's
/// checks in etcd's order.
public final class ClusterEntry implements FirstStart {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterEntry.class);
  private static final long JOINING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Founders usually start together, so a peer that does not respond quickly has not started yet.
  private static final long FOUNDING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ServerConfig config;
  private final EventLoop loop;
  private final Dialling dialling;
  private final long requestTimeoutNanos;

  /// @param loop for requests to peers
  /// @param requestTimeoutNanos the member's request timeout
  public ClusterEntry(ServerConfig config, EventLoop loop, Dialling dialling, long requestTimeoutNanos) {
    this.config = config;
    this.loop = loop;
    this.dialling = dialling;
    this.requestTimeoutNanos = requestTimeoutNanos;
  }

  @Override
  public Origin origin() throws IOException {
    try (PeerClient client = new PeerClient(loop, dialling)) {
      PeerInquiry inquiry = new PeerInquiry(client);
      return config.bootstrap().existing() ? join(named(), inquiry) : found(named(), inquiry);
    }
  }

  private boolean discovers() {
    return !config.discovery().endpoints().isEmpty();
  }

  /// The cluster's members according to the configuration or the DNS, without asking any member.
  private Map<String, List<GoUrl>> named() throws IOException {
    if (discovers()) {
      return Map.of(config.name(), config.listeners().advertisePeer()); // discovery adds the others later
    }
    return config.discovery().srv().isEmpty()
        ? config.bootstrap().cluster()
        : new SrvDiscovery().cluster(config);
  }

  // ---- A new cluster ----

  private Origin found(Map<String, List<GoUrl>> cluster, PeerInquiry inquiry) throws IOException {
    BootstrapRules rules = new BootstrapRules(config, cluster, new UrlComparison());
    rules.requireFounding();
    String token = discovers() ? config.discovery().token() : config.bootstrap().token();
    Origin.Founder founder = Origin.Founder.of(config.name(), ClusterText.texts(cluster), token);
    RemoteCluster running = ask(inquiry, cluster, false);
    if (running != null && knows(running, founder.memberId())) {
      throw new IOException("member " + MemberIds.toHex(founder.memberId()) + " has already been bootstrapped");
    }
    return discovers()
        ? Origin.Founder.of(config.name(), ClusterText.texts(discovered(founder, cluster)), token)
        : founder;
  }

  /// Waits until all founders have met.
  private Map<String, List<GoUrl>> discovered(Origin.Founder self, Map<String, List<GoUrl>> known) throws IOException {
    LOG.info("Bootstrapping cluster using v3 discovery.");
    ThreadFactory threads = EventLoops.blockingThreads(loop, "discovery");
    try (DiscoveryService service = new DiscoveryService(config.discovery(), threads)) {
      Map<String, List<GoUrl>> cluster =
          ClusterText.parse(service.join(MemberIds.toHex(self.memberId()), ClusterText.of(known)));
      FoundingRules.requireEachUrlOnce("discovery cluster", cluster);
      return cluster;
    } catch (ValueException e) {
      throw new IOException("failed to join discovery cluster (discovery: invalid peer URL)", e);
    }
  }

  /// Whether a member with this ID has served clients before. It has lost its state, including its votes, so it must
  /// not start again under the same ID.
  private static boolean knows(RemoteCluster cluster, long id) {
    return cluster.members().stream().anyMatch(member -> member.id() == id && !member.clientUrls().isEmpty());
  }

  // ---- A running cluster ----

  private Origin join(Map<String, List<GoUrl>> cluster, PeerInquiry inquiry) throws IOException {
    UrlComparison urls = new UrlComparison();
    BootstrapRules rules = new BootstrapRules(config, cluster, urls);
    rules.requireJoining();
    RemoteCluster running = ask(inquiry, cluster, true);
    if (running == null) {
      throw new IOException(
          "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs");
    }
    if (running.members().isEmpty()) {
      throw new IOException(
          "cannot fetch cluster info from peer urls: failed to get raft cluster member(s) from the given URLs");
    }
    NamedMembers members = NamedMembers.of(running, cluster, urls);
    long self = members.idOf(config.name());
    new Compatibility(inquiry, requestTimeoutNanos).require(members.withoutMember(self));
    rules.requireRoomForLearners(running.members().stream().filter(ClusterMember::isLearner).count());
    return new Origin.Addition(self, running);
  }

  // ---- Both ----

  /// Peer URLs of all but this member, in the order in which they are asked.
  private List<GoUrl> othersOf(Map<String, List<GoUrl>> cluster) {
    List<GoUrl> others = new ArrayList<>();
    cluster.forEach((name, urls) -> others.addAll(name.equals(config.name()) ? List.of() : urls));
    others.sort(null);
    return others;
  }

  /// @return the first response that is probably current, or else the last. A learner can lag for long, and any member
  ///     may not have applied the addition yet. Null when there is no response
  private @Nullable RemoteCluster ask(PeerInquiry inquiry, Map<String, List<GoUrl>> cluster, boolean isJoining)
      throws InterruptedIOException {
    long timeoutNanos = isJoining ? JOINING_NANOS : FOUNDING_NANOS;
    RemoteCluster last = null;
    for (GoUrl url : othersOf(cluster)) {
      try {
        last = inquiry.ask(url, timeoutNanos, (peer, reply) -> peer.members(Caller.LOCAL, reply));
        boolean isOfLearner =
            last.members().stream().anyMatch(m -> m.isLearner() && m.peerUrlsOrNone().contains(url.text()));
        boolean lacksAddition = isJoining && last.members().size() < cluster.size();
        if (!isOfLearner && !lacksAddition) {
          return last;
        }
      } catch (InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        if (isJoining) {
          LOG.atWarn()
              .addKeyValue("address", url + PeerEndpoints.MEMBERS)
              .addKeyValue("error", e.getMessage())
              .log("failed to get cluster response");
        }
      }
    }
    return last;
  }
}
