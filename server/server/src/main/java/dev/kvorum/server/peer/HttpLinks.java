package dev.kvorum.server.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.World;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// A member's links to its peers, over etcd's HTTP peer protocol.
///
/// Outgoing traffic starts here. Incoming traffic arrives at [#handler] on the peer port. Each known member has a
/// [PeerLink]. A member that was added while this one lagged must be answered before its addition is applied here. Such
/// a *stranger* has a [Pipeline] until then.
public final class HttpLinks implements PeerLinks {
  private static final Logger LOG = LoggerFactory.getLogger(HttpLinks.class);

  /// More than ever join at once.
  private static final int STRANGERS_MAX = 16;

  private final World world;
  private final MemoryBudget memory;
  private final EventLoops loops;
  private final LinkSettings settings;
  private final PeerApis apis;
  private final EtcdMetrics metrics;
  private final Map<Long, PeerLink> links = new ConcurrentHashMap<>();
  private final Map<Long, Stranger> strangers = new ConcurrentHashMap<>();
  private volatile @Nullable LocalEnd local;

  /// @param memory its plan limits the messages
  /// @param loops for outgoing connections
  /// @param apis creates the clients for requests other than Raft messages
  public HttpLinks(
      World world,
      MemoryBudget memory,
      EventLoops loops,
      LinkSettings settings,
      PeerApis apis,
      EtcdMetrics metrics) {
    this.world = world;
    this.memory = memory;
    this.loops = loops;
    this.settings = settings;
    this.apis = apis;
    this.metrics = metrics;
  }

  /// A peer that is not yet known as a member. It has no streams, and gets no snapshot.
  private record Stranger(PeerClient client, List<GoUrl> urls, Pipeline pipeline) {}

  /// What is served under `/raft` on the peer port.
  public HttpHandler handler() {
    return exchange -> {
      LocalEnd end = local;
      if (end == null || end.isStopped()) {
        exchange.answer(HttpAnswer.error(503, "this member is not serving"));
      } else {
        new RaftHandler(end, links::get, this::met).handle(exchange);
      }
    };
  }

  @Override
  public void start(PeerService service) {
    local = new LocalEnd(service, settings, world.clock(), world.loops().workers(), memory, metrics);
  }

  private LocalEnd local() {
    return Objects.requireNonNull(local, "started first");
  }

  // ---- Membership

  /// Only a removal ends a link, because a starting member learns of its peers one by one and needs them all before
  /// that.
  @Override
  public void members(MembershipView view) {
    LocalEnd end = local();
    if (end.isStopped()) {
      return;
    }
    for (long known : List.copyOf(links.keySet())) {
      if (view.isRemoved(known)) {
        remove(end, known);
      }
    }
    for (long met : List.copyOf(strangers.keySet())) {
      if (view.isRemoved(met)) {
        forgetStranger(met);
      }
    }
    for (ClusterMember member : view.members()) {
      if (member.id() != end.member().memberId()) {
        admit(end, member);
      }
    }
  }

  private void admit(LocalEnd end, ClusterMember member) {
    List<GoUrl> urls = UrlPicker.usable(member.peerUrlsOrNone());
    PeerLink known = links.get(member.id());
    if (urls.isEmpty()) {
      return;
    }
    String id = MemberIds.toHex(member.id());
    if (known != null) {
      if (known.update(urls)) {
        describe(LOG.atInfo(), end)
            .addKeyValue("updated-remote-peer-id", id)
            .addKeyValue("updated-remote-peer-urls", member.peerUrlsOrNone())
            .log("updated remote peer");
      }
      return;
    }
    LOG.atInfo().addKeyValue("remote-peer-id", id).log("starting remote peer");
    PeerLink link = new PeerLink(end, member.id(), urls, loops.next(), apis);
    links.put(member.id(), link);
    link.start();
    forgetStranger(member.id());
    metrics.knownPeers.labels(end.hexId(), id).set(1);
    LOG.atInfo().addKeyValue("remote-peer-id", id).log("started remote peer");
    describe(LOG.atInfo(), end)
        .addKeyValue("remote-peer-id", id)
        .addKeyValue("remote-peer-urls", member.peerUrlsOrNone())
        .log("added remote peer");
  }

  private void forgetStranger(long id) {
    Stranger stranger = strangers.remove(id);
    if (stranger != null) {
      stranger.client().close();
    }
  }

  private void remove(LocalEnd end, long member) {
    PeerLink link = links.remove(member);
    if (link != null) {
      String id = MemberIds.toHex(member);
      LOG.atInfo().addKeyValue("remote-peer-id", id).log("stopping remote peer");
      link.stop();
      metrics.knownPeers.labels(end.hexId(), id).set(0);
      LOG.atInfo().addKeyValue("remote-peer-id", id).log("stopped remote peer");
      describe(LOG.atInfo(), end).addKeyValue("removed-remote-peer-id", id).log("removed remote peer");
    }
  }

  private static LoggingEventBuilder describe(LoggingEventBuilder line, LocalEnd end) {
    return line.addKeyValue("local-member-id", end.hexId());
  }

  /// An unknown member of this cluster has called, and has given its URLs.
  private void met(long id, List<String> texts) {
    LocalEnd end = local();
    if (end.member().isRemoved(id) || strangers.size() >= STRANGERS_MAX) {
      return;
    }
    List<GoUrl> urls = UrlPicker.usable(texts);
    if (urls.isEmpty()) {
      return;
    }
    strangers.computeIfAbsent(
        id,
        absent -> {
          describe(LOG.atInfo(), end)
              .addKeyValue("remote-peer-id", MemberIds.toHex(id))
              .addKeyValue("remote-peer-urls", texts)
              .log("added new remote peer");
          PeerClient client = new PeerClient(loops.next(), settings.dialling());
          PeerStatus status = new PeerStatus(end.hexId(), MemberIds.toHex(id), end.clock(), metrics);
          return new Stranger(client, urls, new Pipeline(end, id, client, new UrlPicker(urls), status));
        });
  }

  // ---- What goes out

  @Override
  public void send(Message message) {
    enqueue(message);
    flush();
  }

  @Override
  public void flush() {
    for (PeerLink link : links.values()) {
      link.flush();
    }
  }

  @Override
  public void enqueue(Message message) {
    PeerLink link = links.get(message.to());
    Stranger stranger = link == null ? strangers.get(message.to()) : null;
    if (link != null) {
      link.enqueue(message);
    } else if (stranger == null || !stranger.pipeline().offer(message)) {
      local().unreachable(message.to());
    }
  }

  @Override
  public void tell(long member, Bytes note) {
    PeerLink link = links.get(member);
    if (link != null) {
      link.tell(note);
    }
  }

  @Override
  public SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
    PeerLink link = links.get(message.to());
    if (link != null) {
      return link.sendSnapshot(message, database);
    }
    LOG.atWarn()
        .addKeyValue("remote-peer-id", MemberIds.toHex(message.to()))
        .addKeyValue("error", "no usable peer URL is known")
        .log("failed to send database snapshot");
    try (database) {
      local().snapshotSent(message.to(), false);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to close a database that nobody is sent");
    }
    return SnapshotTransfer.NONE;
  }

  @Override
  public long activeSinceNanos(long member) {
    PeerLink link = links.get(member);
    return link == null ? INACTIVE : link.activeSinceNanos();
  }

  @Override
  public boolean hasFailedProbe(long member) {
    PeerLink link = links.get(member);
    return link != null && link.hasFailedProbe();
  }

  @Override
  public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    PeerLink link = links.get(member);
    Stranger stranger = strangers.get(member);
    if (link != null) {
      link.ask(question, timeoutNanos, reply);
    } else if (stranger != null) {
      PeerApi api = apis.to(stranger.client(), stranger.urls(), local().member().clusterId(), timeoutNanos);
      OneAnswer.ask(question, api, stranger.client(), timeoutNanos, reply);
    } else {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "no link to member " + MemberIds.toHex(member)));
    }
  }

  /// After the raft loop has ended.
  @Override
  public void stop() {
    local().stop();
    links.values().forEach(PeerLink::stop);
    links.clear();
    strangers.values().forEach(stranger -> stranger.client().close());
    strangers.clear();
  }
}
