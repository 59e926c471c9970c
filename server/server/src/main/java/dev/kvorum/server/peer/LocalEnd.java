package dev.kvorum.server.peer;

import dev.kvorum.env.Clock;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.schema.Version;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The local side that all links share: it delivers incoming traffic to the member until the links stop, and supplies
/// the identifying headers. Any thread.
final class LocalEnd {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEnd.class);

  private final PeerService member;
  private final LinkSettings settings;
  private final Clock clock;
  private final Executor workers;
  private final MemoryBudget memory;
  private final long waitingBytesMax;
  private final EtcdMetrics metrics;
  private final Map<String, String> introduction;
  private final AtomicBoolean toldOfRemoval = new AtomicBoolean();
  private volatile boolean stopped;

  LocalEnd(
      PeerService member,
      LinkSettings settings,
      Clock clock,
      Executor workers,
      MemoryBudget memory,
      EtcdMetrics metrics) {
    this.member = member;
    this.settings = settings;
    this.clock = clock;
    this.workers = workers;
    this.memory = memory;
    this.waitingBytesMax = memory.plan().bytes(Part.PEERS);
    this.metrics = metrics;
    this.introduction =
        Map.of(
            PeerHeaders.FROM, hexId(),
            PeerHeaders.VERSION, Version.SERVER.toString(),
            PeerHeaders.MIN_CLUSTER_VERSION, Version.MIN_CLUSTER.toString(),
            PeerHeaders.CLUSTER_ID, hexClusterId(),
            PeerHeaders.URLS, String.join(",", settings.advertisedUrls()));
  }

  PeerService member() {
    return member;
  }

  String hexId() {
    return MemberIds.toHex(member.memberId());
  }

  String hexClusterId() {
    return MemberIds.toHex(member.clusterId());
  }

  LinkSettings settings() {
    return settings;
  }

  Clock clock() {
    return clock;
  }

  /// For what may wait for the disk.
  Executor workers() {
    return workers;
  }

  /// Where posted messages are booked while they arrive.
  MemoryBudget memory() {
    return memory.ofPeers();
  }

  /// The longest message that is read from a stream, which is more than this member accepts from a client. Streams are
  /// few and are not charged, because the requests that fill the budget wait for their messages.
  int streamedBytesMax() {
    return (int) Math.min(StreamDecoder.MESSAGE_BYTES_MAX, memory.plan().peerMessageBytesMax());
  }

  /// The messages that may wait for one connection to a peer. It does not shrink with later plans, because Raft's
  /// limit of the entries in flight does not either, and all of those must fit.
  long waitingBytesMax() {
    return waitingBytesMax;
  }

  EtcdMetrics metrics() {
    return metrics;
  }

  /// Counts a message without a readable sender. The label is the host only, because the port changes each time.
  void countUnreadable(SocketAddress from) {
    String machine = from instanceof InetSocketAddress address ? address.getHostString() : from.toString();
    metrics.peerReceivedFailures.labels(machine).increment();
  }

  /// The headers of every request to another member.
  Map<String, String> introduction() {
    return introduction;
  }

  /// From now on nothing reaches the member.
  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  // ---- Delivery to the member

  /// Raft assumes consecutive entries, and would stop this member otherwise.
  void receive(Message message) {
    if (stopped) {
      return;
    }
    if (message instanceof Message.Heartbeat ofLink && ofLink.from() == 0 && ofLink.to() == 0) {
      if (!ofLink.context().isEmpty()) {
        member.told(ofLink.context());
      }
      return;
    }
    if (message instanceof Message.Append append && !isConsecutive(append)) {
      metrics.peerReceivedFailures.labels(MemberIds.toHex(message.from())).increment();
      LOG.atWarn()
          .addKeyValue("from", MemberIds.toHex(message.from()))
          .addKeyValue("prev-index", append.prevIndex())
          .log("dropped Raft message whose entries do not follow each other");
      return;
    }
    member.receive(message);
  }

  private static boolean isConsecutive(Message.Append append) {
    for (int i = 0; i < append.entries().size(); i++) {
      if (append.entries().get(i).index() != append.prevIndex() + 1 + i) {
        return false;
      }
    }
    return true;
  }

  /// Messages for `remote` were lost.
  void unreachable(long remote) {
    if (!stopped) {
      member.unreachable(remote);
    }
  }

  /// The process of `remote` has ended.
  void ended(long remote) {
    if (!stopped) {
      member.ended(remote);
    }
  }

  void snapshotSent(long remote, boolean success) {
    if (!stopped) {
      member.snapshotSent(remote, success);
    }
  }

  /// Another member has said that this one is no longer in the cluster, and never will be.
  void removed() {
    if (!stopped && toldOfRemoval.compareAndSet(false, true)) {
      member.removed();
    }
  }
}
